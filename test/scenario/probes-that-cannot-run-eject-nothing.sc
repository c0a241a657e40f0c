# Without a free descriptor there is no probe, and that is no silence.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes not-run 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1m
expect ops none; problem none
