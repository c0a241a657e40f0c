# Clients of a backup go back when another backend serves again.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080 slice sorry backup
pass
check 10.1.0.5:8080 of web fails
run 1s
connect c1 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
check 10.1.0.5:8080 of web passes
run 1s
expect ops rs-raise 10.1.0.5:8080, rs-zero 10.1.0.6:8080, rs-del 10.1.0.6:8080; cut c1
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
