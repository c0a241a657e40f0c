# A pod has left its slice, but it answers. So its idle connection stays for longer than 15 minutes.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
run 5s
remove endpoint web/http 10.1.0.5:8080
run 1h
expect drain 10.1.0.5:8080 keep; conn pool open; segments 62
