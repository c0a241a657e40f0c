# The backend stays in the kernel, so no operation records that its drain is complete.
no-fault only about what is shown
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
run 2s
operator drain 10.1.0.5
run 1m
expect history web 3 backend 10.1.0.5:8080 has no connection left
