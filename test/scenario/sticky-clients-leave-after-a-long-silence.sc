# Without Nodes, the clients' own failures show that the silence lasts. A refusal needs no wait.
option second-try on
service web/http 10.96.0.10:80/tcp affinity 600s
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
probes lost 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 8s
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 2s
expect ops none
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 1ms
expect ops rs-zero 10.1.0.5:8080
probes accepted all
run 2s
probes refused 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 5ms
expect ops rs-zero 10.1.0.6:8080
probes accepted all
