# Two Services have the same pod, and only one names its node. Each is found in another bucket of the index.
option second-try on
service web/http 10.96.0.10:80/tcp
service copy/http 10.96.0.11:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoints copy/http 10.1.0.5:8080 2
pass
probes refused 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset
run 1s
expect messages 2 rs-zero
probes accepted all
run 2s
expect messages 2 rs-raise
probes accepted all
