# Only a --drain-sessions=keep that is given holds them there. The deletion, which ends the shedding, cuts nothing.
option drain-sessions default
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp failed-drain-limit none
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 1s
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
run 5m
expect conn c1 open
reset c1
run 45s
expect rs 10.1.0.5:8080 none; shedding off
check 10.1.0.5:8080 of web passes
pass
