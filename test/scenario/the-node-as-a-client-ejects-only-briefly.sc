# The node's own failure says no more than that of its probes. Pods may be admitted, so they get an early trial.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
probes refused 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset from node
run 5ms
expect ops rs-zero 10.1.0.5:8080
run 1400ms
expect ops none
run 200ms
expect ops rs-raise 10.1.0.5:8080
probes accepted all
