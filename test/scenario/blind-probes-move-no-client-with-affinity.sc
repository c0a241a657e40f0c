# A client with affinity never comes back, so it moves only if probes show both the failure and a better place.
option second-try on
service shop/http 10.96.0.11:80/tcp affinity 600s external 203.0.113.7
endpoint shop/http 10.1.1.5:8080 here
endpoint shop/http 10.1.1.6:8080 on n2
endpoint shop/http 10.1.1.7:8080 on n3
pass
# The pod on this node has crashed, and the others may block its clients as they block the probes.
probes lost 10.1.1.6 10.1.1.7
probes refused 10.1.1.5
report 10.96.0.11:80/tcp 10.1.1.5:8080 reset
run 11s
expect ops none
report 10.96.0.11:80/tcp 10.1.1.5:8080 reset
run 1s
expect ops none
probes accepted all
run 3m
# One pod refuses only the node's address. That is certain only for the clients that have this address too.
probes refused 10.1.1.6
report 203.0.113.7:80/tcp 10.1.1.6:8080 reset from node
run 11s
expect ops rs-zero 10.1.1.6:8080@203.0.113.7:80/tcp
report 203.0.113.7:80/tcp 10.1.1.6:8080 reset from node
run 1s
expect ops none
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset
run 5ms
expect ops rs-zero 10.1.1.6:8080@10.96.0.11:80/tcp
probes accepted all
