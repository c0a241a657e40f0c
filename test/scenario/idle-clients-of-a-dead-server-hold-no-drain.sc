# They would answer each renewal.
option source manifests
option renew-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080
operator drain 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
run 16m
expect conn c1 forgotten; hook 10.1.0.5:8080 drained
operator undrain 10.1.0.5:8080
pass
