# After a restart sluice still knows which pod drains.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 uid a slice s
endpoint web/http 10.1.0.6:8080 uid b slice s
pass
connect old 10.96.0.10:80/tcp to 10.1.0.5:8080
remove endpoint web/http 10.1.0.5:8080 uid a slice s
run 2s
restart
stall old
endpoint web/http 10.1.0.5:8080 uid z slice s
run 1s
expect ops rs-raise 10.1.0.5:8080; outcome 10.1.0.5:8080 superseded; conn old reset
