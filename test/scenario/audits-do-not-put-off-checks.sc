# An audit counts the connections of drains too, but starts no test. Checks go on even if audits are more frequent.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
option sync-period 400ms
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
clock +15m
remove endpoint web/http 10.1.0.5:8080
run 35s
expect outcome 10.1.0.5:8080 dead cut 1; cut old
