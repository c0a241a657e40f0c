# The node is dead, but no probe shows that, and no new connection comes.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
pass
pool pool 300 10.96.0.10:80/tcp
endpoint web/http 10.1.0.6:8080 here
run 5s
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 12s
expect ops rs-zero 10.1.0.5:8080, rs-raise 10.1.0.5:8080
run 4s
expect outcome 10.1.0.5:8080 dead cut 300; cut 10.1.0.5:8080; notified pool299 client; rs 10.1.0.5:8080 none
probes accepted all
