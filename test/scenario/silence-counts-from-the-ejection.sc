# The time in which an ejected backend ignores its clients counts once the source withdraws it, but cuts nothing before.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
option drain-limit 20s
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
run 1s
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
# A pause costs nothing.
mute 10.1.0.5:8080
probes lost 192.168.0.2 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 sent
run 8s
expect rs 10.1.0.5:8080 weight 0; segments 0
mute 10.1.0.5:8080 no
probes accepted all
run 1m
expect rs 10.1.0.5:8080 weight 1; conn pool open; outcome none
mute 10.1.0.5:8080
probes lost 192.168.0.2 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 sent
run 50s
expect conn pool open; drain none; journal drain 10.1.0.5:8080 none; backend 10.1.0.5 draining
endpoint web/http 10.1.0.5:8080 notready on n2
run 3s
expect outcome 10.1.0.5:8080 dead cut 1; cut pool; notified pool client
