# The backend is silent for a little less than the limit, twice. Only a keepalive from after the limit can end a drain.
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
run 30s
mute 10.1.0.5:8080 no
run 20s
expect drain 10.1.0.5:8080 keep
mute 10.1.0.5:8080
run 40s
mute 10.1.0.5:8080 no
run 10m
expect drain 10.1.0.5:8080 keep; conn watch open
# The backend is still tested, every two minutes.
mute 10.1.0.5:8080
run 155s
expect outcome 10.1.0.5:8080 dead cut 1; cut watch
