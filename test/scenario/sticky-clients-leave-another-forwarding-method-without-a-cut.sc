option drain-sessions default
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
service web/http 10.96.0.10:80/tcp affinity 600s forwarding route
run 1m
expect conn c1 open; shedding on
reset c1
run 12s
expect drain none; shedding off
