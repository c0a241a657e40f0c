# A firewall has forgotten the old connection and drops its packets, but the backend lives.
no-fault it lasts long, and its deletion is like any other at a limit
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
connect pool 10.96.0.10:80/tcp to 10.1.0.5:8080
mute 10.1.0.5:8080
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 50s
probes accepted all
run 2s
expect rs 10.1.0.5:8080 weight 1
endpoint web/http 10.1.0.5:8080 notready on n2
run 25s
expect conn pool open
mute 10.1.0.5:8080 no
