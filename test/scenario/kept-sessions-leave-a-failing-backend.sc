# They move at once, and a demoted database loses its writers after 30 s.
# They do not return with the backend, and a restart adds no failing one.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 29s
expect ops rs-zero 10.1.0.5:8080; conn c1 open
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
run 2s
expect ops rs-del 10.1.0.5:8080; cut c1; notified c1 both; outcome 10.1.0.5:8080 limit cut 1; shedding off
restart
run 1s
expect ops none
check 10.1.0.5:8080 of web passes
pass
expect ops rs-add 10.1.0.5:8080
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
