# As with inhibit_on_failure, clients stay at the failing backend, but not on the sorry page.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp failed-drain-limit none
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080 slice sorry backup
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 2m
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from bob
check 10.1.0.5:8080 of web passes
run 1s
expect conn c1 open; conn c3 open
connect c4 10.96.0.10:80/tcp to 10.1.0.5:8080 from bob
