# In a cluster IPVS keeps idle connections for a day. They hold the drain of a pod for as long as it is listed, and no longer.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
option notify off
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 dying
run 40m
expect drain 10.1.0.5:8080 keep; conn pool open
remove endpoint web/http 10.1.0.5:8080
run 62s
expect outcome 10.1.0.5:8080 idle-expired cut 1; cut pool
