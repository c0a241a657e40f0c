# A node loses power under clients that only wait. Keepalives in their name find that out, but only once the source has withdrawn the pod.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect watch 10.96.0.10:80/tcp to 10.1.0.5:8080
straggler deaf 10.96.0.10:80/tcp 10.1.0.5:8080
connect other 10.96.0.10:80/tcp to 10.1.0.6:8080
deafen deaf
mute 10.1.0.5:8080
run 50s
expect segments 0
endpoint web/http 10.1.0.5:8080 notready
run 30s
expect drain 10.1.0.5:8080 keep
run 5s
expect outcome 10.1.0.5:8080 dead cut 2; cut watch; cut deaf; notified watch client; conn other open
