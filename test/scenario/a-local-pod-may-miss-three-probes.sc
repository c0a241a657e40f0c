# No policy explains its silence, but a lost packet or a full queue may.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 here
endpoint web/http 10.1.0.6:8080 on n3
pass
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 500ms
expect ops none
probes accepted all
run 5s
expect ops none
