# Without keepalives, only the client's repeated data shows the silence.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
option notify off
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
pass
connect pool 10.96.0.10:80/tcp
endpoint web/http 10.1.0.6:8080 here
pass
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 13s
send pool
run 12s
send pool
run 25s
endpoint web/http 10.1.0.5:8080 notready on n2
run 1s
send pool
run 5s
expect outcome 10.1.0.5:8080 dead cut 1; cut pool
probes accepted all
