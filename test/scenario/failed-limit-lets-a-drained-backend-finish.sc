# Its clients with affinity move as soon as that cuts no connection.
option drain-sessions keep
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check tcp failed-drain-limit 0s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
operator drain 10.1.0.5:8080
run 1s
check 10.1.0.5:8080 of web fails
run 1m
expect conn c1 open
reset c1
run 12s # until the kernel forgets it
expect rs 10.1.0.5:8080 none
connect c2 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
