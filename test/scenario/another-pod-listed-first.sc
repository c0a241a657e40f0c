# A new pod of another Service is listed before the old pod with the same address is removed, as after an outage.
service web/http 10.96.0.10:80/tcp
service db/sql 10.96.0.20:5432/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
endpoint web/http 10.1.0.7:8080 uid c slice s
endpoint db/sql 10.1.0.9:8080 uid d slice u
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
connect older 10.96.0.10:80/tcp to 10.1.0.6:8080
stall old
stall older
endpoint db/sql 10.1.0.5:8080 uid z slice u
remove endpoint web/http 10.1.0.5:8080 uid a slice s
run 500ms
expect ops rs-add 10.1.0.5:8080, rs-zero 10.1.0.5:8080; conn old reset
endpoint db/sql 10.1.0.6:8080 uid y slice u
run 500ms
expect ops rs-add 10.1.0.6:8080; conn older open
remove endpoint web/http 10.1.0.6:8080 uid b slice s
run 500ms
expect conn older reset
