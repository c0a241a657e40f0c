# A policy blocks the probes. Between two pauses, the pod answers on an open connection, but no new one comes.
option second-try on
service shop/http 10.96.0.11:80/tcp affinity 600s
endpoint shop/http 10.1.1.5:8080 on n2
endpoint shop/http 10.1.1.6:8080 on n3
pass
probes lost all
report 10.96.0.11:80/tcp 10.1.1.5:8080 data
report 10.96.0.11:80/tcp 10.1.1.5:8080
run 8s
report 10.96.0.11:80/tcp 10.1.1.5:8080 heard
run 1s
report 10.96.0.11:80/tcp 10.1.1.5:8080 data
run 3s
expect ops none
report 10.96.0.11:80/tcp 10.1.1.5:8080
run 2s
expect ops none
# This one lasts.
run 4s
report 10.96.0.11:80/tcp 10.1.1.5:8080
run 1s
expect ops rs-zero 10.1.1.5:8080
probes accepted all
