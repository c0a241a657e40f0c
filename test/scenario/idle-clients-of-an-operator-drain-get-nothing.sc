# The source still wants the backend, so its silence is not tested.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
run 5s
operator drain 10.1.0.5
run 10m
expect drain 10.1.0.5:8080 keep; segments 0
