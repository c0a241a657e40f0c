# The checker withdraws its verdict on a backend that is gone. The history must not call that a recovery.
no-fault only about what is shown
service web/http 10.96.0.10:80/tcp health-check tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
run 2s
check 10.1.0.5:8080 of web fails
run 5s
remove endpoint web/http 10.1.0.5:8080
run 5s
check 10.1.0.5:8080 of web passes
run 5s
expect history web 5 problem over
