# A client with a pool or a short timeout repeats no SYN. One packet that gets no answer is reason enough for a probe.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
report 10.96.0.10:80/tcp 10.1.0.5:8080 sent
run 900ms
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard
run 5s
expect ops none; probes 0
probes lost 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 sent
report 10.96.0.10:80/tcp 10.1.0.6:8080 heard
run 2s
expect ops rs-zero 10.1.0.5:8080; ejected 10.1.0.5:8080 silent
# A policy may block that client and the probes: any packet of the backend refutes a sample.
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard from 10.1.9.8
run 1s
expect ops rs-raise 10.1.0.5:8080
# But it does not show that the backend accepts new connections.
report 10.96.0.10:80/tcp 10.1.0.5:8080 from 10.1.9.7
run 1s
expect ops rs-zero 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 heard
run 2s
expect ops none
probes accepted all
run 2s
expect ops rs-raise 10.1.0.5:8080
