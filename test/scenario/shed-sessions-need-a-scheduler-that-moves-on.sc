# dh would choose the server of weight 0 again, and refuse the client.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp scheduler dh
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 1s
expect rs 10.1.0.5:8080 none; cut c1; shedding off
check 10.1.0.5:8080 of web passes
pass
