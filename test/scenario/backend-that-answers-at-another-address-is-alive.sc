# The only client of one virtual server gets no answer, while that of another does.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp external 203.0.113.7
endpoint web/http 10.1.0.5:8080
pass
connect big 10.96.0.10:80/tcp
connect idle 203.0.113.7:80/tcp
trouble big lost
run 5s
endpoint web/http 10.1.0.5:8080 notready
run 1h
expect conn big open; conn idle open
