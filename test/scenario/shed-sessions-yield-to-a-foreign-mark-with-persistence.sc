# The sysctl would move its clients too.
option drain-sessions keep # in a cluster
foreign vs-add FWM:7 rr affinity 600s
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 1s
expect cut c1
check 10.1.0.5:8080 of web passes
pass
