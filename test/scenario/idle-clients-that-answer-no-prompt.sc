# Without an ACK of a client there is no keepalive, and silence proves nothing. The drain ends by its idle time.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
deafen pool
mute 10.1.0.5:8080
run 5s
remove endpoint web/http 10.1.0.5:8080
run 14m
expect drain 10.1.0.5:8080 keep; segments 3
run 2m
expect outcome 10.1.0.5:8080 idle-expired cut 1; cut pool
