# A client with affinity never comes back, so it waits 10 seconds unless probes show the failure and a better place.
option second-try on
service shop/http 10.96.0.11:80/tcp affinity 600s
endpoint shop/http 10.1.1.5:8080 here
endpoint shop/http 10.1.1.6:8080 on n2
endpoint shop/http 10.1.1.7:8080 on n3
pass
# The pod on this node has crashed, and the others may block its clients as they block the probes. But it lasts.
probes lost 10.1.1.6 10.1.1.7
probes refused 10.1.1.5
report 10.96.0.11:80/tcp 10.1.1.5:8080 reset
run 9s
expect ops none
report 10.96.0.11:80/tcp 10.1.1.5:8080 reset
run 1s
expect ops rs-zero 10.1.1.5:8080
probes accepted 10.1.1.5
run 3m
# A remote pod refuses one client, which another pod has served.
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset
report 10.96.0.11:80/tcp 10.1.1.7:8080 served
run 7s
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset
run 4s
expect ops none
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset
run 1s
expect ops rs-zero 10.1.1.6:8080
probes accepted all
run 3m
# Probes reach a sibling, so no policy is likely, even if the only client is the node.
probes refused 10.1.1.6
report 10.96.0.11:80/tcp 10.1.1.6:8080 reset from node
run 5ms
expect ops rs-zero 10.1.1.6:8080
probes accepted all
