# Its sessions end with it, so they are no reason to delete the server that still fails.
option drain-sessions keep # in a cluster
option notify off
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint web/http 10.1.0.7:8080 slice sorry backup
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from bob
check 10.1.0.5:8080 of web fails
check 10.1.0.6:8080 of web fails
run 2s
connect c3 10.96.0.10:80/tcp to 10.1.0.7:8080 from carol
check 10.1.0.6:8080 of web passes
run 2s
expect cut c3; conn c1 open; conn c2 open
connect c4 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
check 10.1.0.5:8080 of web passes
pass
