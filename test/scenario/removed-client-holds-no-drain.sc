# conntrack lacks two connections. Only a blackhole route proves that a client is gone.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect removed 10.96.0.10:80/tcp
connect idle 10.96.0.10:80/tcp
trouble removed removed
untrack idle
run 5s
endpoint web/http 10.1.0.5:8080 notready
run 80s
expect rs 10.1.0.5:8080 weight 0 active 1; conn idle open
reset idle
run 15s
expect outcome 10.1.0.5:8080 empty
