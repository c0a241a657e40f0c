# The pod terminates while sluice is down, so the next start finds a failure and a new drain.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service mail 10.96.0.11:25/tcp affinity 600s health-check tcp
endpoint mail 10.1.0.8:25
endpoint mail 10.1.0.9:25
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect m1 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
check 10.1.0.5:8080 of web fails
run 1s
expect shedding on
endpoint mail 10.1.0.8:25 terminating
restart
pass
connect m2 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
run 1s
expect cut c1; conn m1 open; shedding off
connect m3 10.96.0.11:25/tcp to 10.1.0.8:25 from bob
check 10.1.0.5:8080 of web passes
endpoint mail 10.1.0.8:25
pass
