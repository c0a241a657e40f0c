# Nothing would tell that it is dead. In maintenance, it keeps them.
option drain-sessions default
option source manifests
service web/http 10.96.0.10:80/tcp affinity 600s health-check none
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
endpoint web/http 10.1.0.5:8080 terminating
run 1s
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
remove endpoint web/http 10.1.0.5:8080
run 1s
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
expect conn c1 open
reset c1
reset c2
run 15s
expect rs 10.1.0.5:8080 none; shedding off
