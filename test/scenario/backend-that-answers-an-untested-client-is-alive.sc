# The backend ignores keepalives, but answers one client that conntrack shows, and later one that it lacks.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect lost 10.96.0.10:80/tcp
connect deaf 10.96.0.10:80/tcp
trouble lost lost
deafen deaf
run 5s
endpoint web/http 10.1.0.5:8080 notready
run 25s
send deaf
run 20s
untrack deaf
run 25s
send deaf
run 25s
send deaf
run 25s
send deaf
run 25s
send deaf
expect drain 10.1.0.5:8080 keep
