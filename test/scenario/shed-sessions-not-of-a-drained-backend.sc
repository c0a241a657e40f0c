# If it has crashed, its connections would hold the wait. So it is deleted, in either order.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
operator drain 10.1.0.5:8080
run 1s
check 10.1.0.5:8080 of web fails
run 1s
expect cut c1; hook 10.1.0.5:8080 drained; shedding off
check 10.1.0.5:8080 of web passes
operator undrain 10.1.0.5:8080
run 1s
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from bob
check 10.1.0.5:8080 of web fails
run 1s
expect conn c2 open; shedding on
operator drain 10.1.0.5:8080
run 1s
expect cut c2; hook 10.1.0.5:8080 drained; shedding off
check 10.1.0.5:8080 of web passes
operator undrain 10.1.0.5:8080
pass
