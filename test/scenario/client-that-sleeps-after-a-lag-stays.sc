# Duplicate ACKs have shortened the timeout in conntrack. A client that then ignores prompts has not vanished.
no-fault it lasts long, and its deletion is like any other at a limit
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect asleep 10.96.0.10:80/tcp
connect awake 10.96.0.10:80/tcp
deafen asleep
trouble asleep lagged
trouble awake lagged
run 1h
expect conn asleep open; conn awake open; segments 3
