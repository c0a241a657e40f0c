# A policy blocks the probes and the only client. The second round probes four siblings instead of sixteen.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoints web/http 10.1.0.5:8080 30
pass
probes refused all
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5s
expect probes 19
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 5s
expect probes 7; ops none
probes accepted all
