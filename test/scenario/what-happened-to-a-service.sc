# `sluice history` has the last changes of a Service with their causes. What a start finds is no change.
no-fault a process forgets them when it ends
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
expect history web 0
endpoint web/http 10.1.0.6:8080 notready
pass
expect history web 2 backend 10.1.0.6:8080 gets no new connections
run 2s
expect history web 3 deleted (no connection left)
operator drain 10.1.0.5 force
expect history web 4 an operator ran
service api/http 10.96.0.11:80/tcp
expect history api 1 Service was added
