# The address of a draining pod goes to a pod of another Service. Servers on another port of that address stay.
service web/http 10.96.0.10:80/tcp
service web/admin 10.96.0.10:81/tcp
service db/sql 10.96.0.20:5432/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
endpoint web/admin 10.1.0.5:9090 uid a slice t
endpoint web/admin 10.1.0.6:9090 uid b slice t
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
connect neighbour 10.96.0.10:81/tcp to 10.1.0.5:9090
remove endpoint web/http 10.1.0.5:8080 uid a slice s
remove endpoint web/admin 10.1.0.5:9090 uid a slice t
run 5s
expect drain count 2
stall old
stall neighbour
endpoint db/sql 10.1.0.5:8080 uid z slice u
run 1s
expect ops rs-add 10.1.0.5:8080, serve 10.96.0.20:5432/tcp; conn old reset; conn neighbour open
run 11s
expect outcome 10.1.0.5:8080 superseded cut 0; drain count 1
