# The node is dead, but no probe shows that, and no new connection comes. One client has vanished, so it cannot be tested.
no-fault it lasts long
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp affinity 600s silence-limit 10s
endpoint web/http 10.1.0.5:8080 on n2
pass
pool idle 300 10.96.0.10:80/tcp
connect gone 10.96.0.10:80/tcp
endpoint web/http 10.1.0.6:8080 here
run 5s
mute 10.1.0.5:8080
deafen gone
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 12s
expect cut none
run 7s
expect ops none; cut 10.1.0.5:8080; notified idle0 client; notified idle299 client; conn gone open; log silence limit
# A client connects again, and fails. That speaks against the backend.
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1s
expect ops rs-zero 10.1.0.5:8080, rs-del 10.1.0.5:8080; cut gone
probes accepted all
