# In a cluster they stay at a terminating pod while it serves, and leave one that is not ready or gone.
option drain-sessions keep
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
endpoint web/http 10.1.0.7:8080
endpoint web/http 10.1.0.5:8080 terminating
run 1m
expect rs 10.1.0.5:8080 weight 0; hook 10.1.0.5:8080 waits
connect c2 10.96.0.10:80/tcp to 10.1.0.5:8080 from alice
endpoint web/http 10.1.0.5:8080 dying
run 1s
expect ops rs-del 10.1.0.5:8080; cut c1; cut c2
connect c3 10.96.0.10:80/tcp to 10.1.0.6:8080 from alice
remove endpoint web/http 10.1.0.6:8080
run 1s
expect ops rs-zero 10.1.0.6:8080, rs-del 10.1.0.6:8080; cut c3
