# An overloaded backend repeats a SYN-ACK just before the limit. conntrack ignores that, and IPVS has not counted it yet.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
option notify off
service web/http 10.96.0.10:80/tcp dead-drain-limit 10s
endpoint web/http 10.1.0.5:8080
pass
connect client 10.96.0.10:80/tcp
mute 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 notready
run 2s
send client
run 12s
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard
send client
run 8s
expect conn client open
send client
run 5s
send client
run 5s
expect outcome 10.1.0.5:8080 dead cut 1; cut client
