# No check would ever confirm the failure.
option drain-sessions default
option source manifests
option second-try on
service web/http 10.96.0.10:80/tcp affinity 600s health-check none
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1s
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
expect conn c1 open; shedding on
probes accepted all
run 1m
expect rs 10.1.0.5:8080 weight 1; shedding off
