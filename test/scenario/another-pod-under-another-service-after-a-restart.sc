# While sluice does not run, a draining pod's address goes to a pod of another Service. After the start the drain ends as it would have then.
service web/http 10.96.0.10:80/tcp
service db/sql 10.96.0.20:5432/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080 uid a slice s
run 2s
restart
stall old
endpoint db/sql 10.1.0.5:8080 uid z slice u
run 500ms
expect conn old reset; rs 10.1.0.5:8080 weight 1 on 10.96.0.20:5432/tcp
run 12s
expect outcome 10.1.0.5:8080 superseded cut 0
