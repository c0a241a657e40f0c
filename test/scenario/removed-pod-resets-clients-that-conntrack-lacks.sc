# Calico deletes the entries of a removed pod. The counters of IPVS show its silence, and the table of IPVS its clients.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect idle 10.96.0.10:80/tcp
connect sends 10.96.0.10:80/tcp
untrack idle
untrack sends
mute 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080
run 10s
send sends
run 40s
expect drain 10.1.0.5:8080 keep
send sends
run 5s
expect outcome 10.1.0.5:8080 dead cut 2; cut idle; cut sends; notified idle client
