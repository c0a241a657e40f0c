# The backend gives up two clients without a word. One is still there and gets a reset; IPVS forgets both within minutes.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect gone 10.96.0.10:80/tcp to 10.1.0.5:8080
straggler back 10.96.0.10:80/tcp 10.1.0.5:8080
straggler idle 10.96.0.10:80/tcp 10.1.0.5:8080
deafen gone
stall gone
stall back
run 2m
expect rs 10.1.0.5:8080 weight 1 active 3; segments 0
run 3m
expect rs 10.1.0.5:8080 weight 1 active 1; notified back client
run 1h
expect conn idle open; segments 3
