# The pod has accepted a probe, so no policy keeps this node out, although the node is the only client.
option second-try on
service shop/http 10.96.0.11:80/tcp affinity 600s
endpoint shop/http 10.1.1.5:8080 on n2
endpoint shop/http 10.1.1.6:8080 here
pass
report 10.96.0.11:80/tcp 10.1.1.5:8080 from 10.1.9.1
run 15s
probes refused 10.1.1.5
report 10.96.0.11:80/tcp 10.1.1.5:8080 reset from node
run 5ms
expect ops rs-zero 10.1.1.5:8080
probes accepted all
