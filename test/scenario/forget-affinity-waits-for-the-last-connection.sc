# Another drain keeps its clients, so only a deletion can end the sessions.
option pair vrrp
option connection-sync on
option source manifests
option drain-sessions keep
service web 203.0.113.10:80/tcp affinity 600s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
pass
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
session alice 203.0.113.10:80/tcp 10.1.0.5:80
session bob 203.0.113.10:80/tcp 10.1.0.7:80
operator drain 10.1.0.5:80 10.1.0.7:80
run 2s
operator forget 10.1.0.5:80 affinity
run 1m
expect shedding off; ops none; conn c1 open
reset c1
run 15s
expect ops rs-del 10.1.0.5:80, rs-add 10.1.0.5:80; backend 10.1.0.5:80 drained
foreign node-ip-add 203.0.113.10
pass
connect c2 203.0.113.10:80/tcp to 10.1.0.6:80 from alice
connect c3 203.0.113.10:80/tcp to 10.1.0.7:80 from bob
