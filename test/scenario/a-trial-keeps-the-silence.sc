# No Node is known, so only the pod is ejected. Neither a trial nor another change of its weight restarts its clock.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 10s
expect ops rs-zero 10.1.0.5:8080; segments 0
# Its open connection shows the silence, so no new client has to.
run 30s
expect ops none; drain none; conn pool open
# The other backend fails too, which gives both their weight.
probes lost 10.1.0.6
report 10.96.0.10:80/tcp 10.1.0.6:8080 data
run 10s
expect rs 10.1.0.5:8080 weight 1; conn pool open
endpoint web/http 10.1.0.5:8080 notready on n2
run 3s
expect outcome 10.1.0.5:8080 dead cut 1; cut pool; notified pool client
probes accepted all
