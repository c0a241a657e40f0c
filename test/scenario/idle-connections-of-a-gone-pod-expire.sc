# A pod has left its slice, and nobody closes its connections. They count for 15 minutes after the last packet of any of them.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
option notify off
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
endpoint web/http 10.1.0.7:8080
endpoint web/http 10.1.0.8:8080
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
connect unseen 10.96.0.10:80/tcp to 10.1.0.6:8080
connect used 10.96.0.10:80/tcp to 10.1.0.7:8080
untrack unseen
clock +10m
remove endpoint web/http 10.1.0.5:8080
remove endpoint web/http 10.1.0.6:8080
remove endpoint web/http 10.1.0.7:8080
run 2m
restart
run 2m
send used
run 55s
expect drain 10.1.0.5:8080 keep
run 10s
expect outcome 10.1.0.5:8080 idle-expired cut 1; cut old
# Without conntrack, the packet counts of IPVS tell.
send unseen
run 13m
expect drain 10.1.0.6:8080 keep; drain 10.1.0.7:8080 keep
run 1m
expect outcome 10.1.0.7:8080 idle-expired cut 1; cut used; drain 10.1.0.6:8080 keep
run 2m
expect outcome 10.1.0.6:8080 idle-expired cut 1; cut unseen
