# As with --drain-sessions=move: the limit is only for its connections.
option drain-sessions default
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp failed-drain-limit 30s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 1s
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
run 28s
expect conn c1 open
run 2s
expect cut c1; shedding off
check 10.1.0.5:8080 of web passes
pass
