# No NetworkPolicy keeps a node from its own pods, so their probes count although all others are dropped.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 here
endpoint web/http 10.1.0.6:8080 on n2
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1s
expect ops rs-zero 10.1.0.5:8080
probes accepted all
