# With the limit none, as with inhibit_on_failure, clients stay. So the other Service cannot shed its own.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
service shop/http 10.96.0.11:80/tcp affinity 600s health-check tcp failed-drain-limit none
endpoint shop/http 10.1.0.7:8080
endpoint shop/http 10.1.0.8:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
connect s1 10.96.0.11:80/tcp to 10.1.0.7:8080 from bob
check 10.1.0.7:8080 of shop fails
run 1s
check 10.1.0.5:8080 of web fails
run 1s
expect cut c1; conn s1 open
connect s2 10.96.0.11:80/tcp to 10.1.0.7:8080 from bob
check 10.1.0.5:8080 of web passes
check 10.1.0.7:8080 of shop passes
pass
