no-fault a fault may end the process between the journal and the saved drains
option source manifests
option saved-drains on
service web/http 10.96.0.10:80/tcp health-check tcp health-check-first false if-all-fail refuse
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service api/http 10.96.0.11:80/tcp
endpoint api/http 10.1.0.5:9090
endpoint api/http 10.1.0.7:9090
pass
operator drain 10.1.0.5
restart after-boot
pass
check 10.1.0.6:8080 of web fails
pass
expect backend 10.1.0.5 drained; refused 10.96.0.10:80/tcp
check 10.1.0.6:8080 of web passes
pass
operator drain 10.1.0.6 refused
operator drain 10.1.0.6 force
pass
expect rs 10.1.0.5:8080 weight 1; backend 10.1.0.5 served; backend 10.1.0.5 of api drained
restart
pass
expect rs 10.1.0.5:8080 weight 1
restart after-boot
run 1s
expect rs 10.1.0.5:8080 weight 1; backend 10.1.0.6 drained; backend 10.1.0.5 of api drained
operator undrain 10.1.0.6
run 1s
expect backend 10.1.0.5 drained
# Repeated, it is as firm as any other.
operator drain 10.1.0.5
operator drain 10.1.0.6 force
run 1s
expect refused 10.96.0.10:80/tcp
