# The backend has stopped reading, but its kernel answers. Without keepalives, those answers are the only sign of life.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
option notify off
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect idle 10.96.0.10:80/tcp
connect upload 10.96.0.10:80/tcp
trouble upload full
run 5s
endpoint web/http 10.1.0.5:8080 notready
run 20s
send upload
run 20s
send upload
run 20s
send upload
run 20s
send upload
run 20s
send upload
run 2m
expect drain 10.1.0.5:8080 keep
