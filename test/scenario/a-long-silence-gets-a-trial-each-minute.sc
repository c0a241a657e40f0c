# After a reboot, the backend's firewall drops the old connections. A policy drops the probes, so only a trial shows its return.
no-fault it looks at moments between two verdicts
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 60s
expect ops rs-zero 10.1.0.5:8080
run 5s
expect ops rs-raise 10.1.0.5:8080
run 10s
expect ops rs-zero 10.1.0.5:8080
mute 10.1.0.5:8080 no
probes accepted all
