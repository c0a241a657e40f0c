# A switch reboots, and the backends come back one after the other. Only the time between them counts.
no-fault it looks at moments between two verdicts
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 5s
probes lost 10.1.0.6
report 10.96.0.10:80/tcp 10.1.0.6:8080 data
run 30s
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 2s
probes accepted 10.1.0.6
run 8s
expect rs 10.1.0.5:8080 weight 0; conn pool open
mute 10.1.0.5:8080 no
probes accepted all
run 1m
expect conn pool open; outcome none
