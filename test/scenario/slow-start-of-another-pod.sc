# Another pod at the same address is new. If all pods are replaced like that, none is held back.
service web/http 10.96.0.10:80/tcp slow-start 9s
endpoint web/http 10.1.0.5:8080 uid a
endpoint web/http 10.1.0.6:8080 uid b
pass
remove endpoint web/http 10.1.0.5:8080 uid a
endpoint web/http 10.1.0.5:8080 uid c
run 1500ms
expect rs 10.1.0.5:8080 weight 2
remove endpoint web/http 10.1.0.5:8080 uid c
remove endpoint web/http 10.1.0.6:8080 uid b
endpoint web/http 10.1.0.5:8080 uid d
endpoint web/http 10.1.0.6:8080 uid e
run 500ms
expect rs 10.1.0.5:8080 weight 10; rs 10.1.0.6:8080 weight 10
