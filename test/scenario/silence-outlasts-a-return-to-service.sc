# A dead pod is listed as ready again for a while. Only a packet of the pod would stop its clock.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect pool 10.96.0.10:80/tcp
mute 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 notready
run 20s
endpoint web/http 10.1.0.5:8080
run 20s
expect rs 10.1.0.5:8080 weight 1; drain none; conn pool open
# This time it answers, and is left alone.
mute 10.1.0.5:8080 no
run 5s
mute 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 notready
run 20s
expect conn pool open
endpoint web/http 10.1.0.5:8080
run 20s
expect conn pool open
endpoint web/http 10.1.0.5:8080 notready
run 3s
expect outcome 10.1.0.5:8080 dead cut 1; cut pool
