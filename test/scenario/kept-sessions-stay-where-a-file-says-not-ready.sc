# A file says what the operator wants, not whether the backend works. Its health check still does.
no-fault the results of checks are not repeated after a death
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
endpoint web/http 10.1.0.5:8080 notready
run 1m
expect ops rs-zero 10.1.0.5:8080; checked 10.1.0.5:8080 yes; checked 10.1.0.6:8080 yes
restart
run 1s
expect checked 10.1.0.5:8080 yes
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
check 10.1.0.5:8080 of web fails
run 1s
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
reset c1
reset c2
run 12s
expect ops rs-del 10.1.0.5:8080; checked 10.1.0.5:8080 no
