# The usual restart of a server, without a wait.
option drain-sessions keep # in a cluster
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
operator drain 10.1.0.5:8080
run 10s
reset c1
check 10.1.0.5:8080 of web fails
run 1s
expect ops rs-del 10.1.0.5:8080; hook 10.1.0.5:8080 drained
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
check 10.1.0.5:8080 of web passes
run 1s
expect ops none
operator undrain 10.1.0.5:8080
pass
expect ops rs-add 10.1.0.5:8080
