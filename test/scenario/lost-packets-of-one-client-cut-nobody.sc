# An operator drain sends no keepalives, until the backend seems silent. Then it answers one.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect idle 10.96.0.10:80/tcp
connect big 10.96.0.10:80/tcp
trouble big lost
operator drain 10.1.0.5 force
run 20s
send big
run 20s
send big
run 20s
send big
run 20s
send big
run 20s
send big
run 2m
expect drain 10.1.0.5:8080 keep
