# Only an open connection was ignored, so the backend has its weight again.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
pass
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 10s
expect ops rs-zero 10.1.0.5:8080, rs-raise 10.1.0.5:8080
# A new connection fails.
report 10.96.0.10:80/tcp 10.1.0.5:8080 from 10.1.9.1
run 5s
expect ops rs-zero 10.1.0.5:8080
probes accepted all
run 3m
probes lost all
report 10.96.0.10:80/tcp 10.1.0.6:8080 data
run 10s
expect ops rs-zero 10.1.0.6:8080, rs-raise 10.1.0.6:8080
# The next ignored request has the sibling probed again.
probes accepted 10.1.0.5
report 10.96.0.10:80/tcp 10.1.0.6:8080 data
run 10s
expect ops rs-zero 10.1.0.6:8080
probes accepted all
