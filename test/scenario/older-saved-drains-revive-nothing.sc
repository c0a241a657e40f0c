no-fault a fault may end the process between the journal and the saved drains
option source manifests
option saved-drains on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
operator drain 10.1.0.5
# A version that saves no drains ends this one, and begins another. Its journal decides, and is saved.
option saved-drains off
restart
pass
operator undrain 10.1.0.5
operator drain 10.1.0.6
option saved-drains on
restart
pass
expect rs 10.1.0.5:8080 weight 1
restart after-boot
pass
expect rs 10.1.0.5:8080 weight 1; backend 10.1.0.6 drained
# The same with a boot before the upgrade, or on a clone.
option saved-drains outdated
restart after-boot
pass
expect rs 10.1.0.6:8080 weight 1; log may be outdated
option saved-drains on
restart after-boot
pass
expect rs 10.1.0.6:8080 weight 1
