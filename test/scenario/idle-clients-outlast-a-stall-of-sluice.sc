# The backend returns while sluice stands still. An old keepalive without an answer proves nothing then.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect watch 10.96.0.10:80/tcp to 10.1.0.5:8080
run 5s
mute 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 notready
run 31500ms
mute 10.1.0.5:8080 no
clock +10s
run 5m
expect drain 10.1.0.5:8080 keep; conn watch open
