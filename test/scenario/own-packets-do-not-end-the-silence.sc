# The packet filter reports sluice's notices as packets of the backend. They must not delay the cut in another Service.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp dead-drain-limit 10s
endpoint web/http 10.1.0.5:8080
service api/http 10.96.0.11:80/tcp dead-drain-limit 20s
endpoint api/http 10.1.0.5:8080
pass
connect first 10.96.0.10:80/tcp
connect second 10.96.0.11:80/tcp
run 5s
mute 10.1.0.5:8080
endpoint web/http 10.1.0.5:8080 notready
endpoint api/http 10.1.0.5:8080 notready
run 15s
expect cut first
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard
run 10s
expect cut second
