# A NetworkPolicy looks like a dead backend. It never stands between a node and its own pods, so those prove nothing.
option second-try on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint web/http 10.1.0.7:8080 here
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
# It blocks a client, and this node's probes too: it drops them, or rejects them by ICMP or by a reset.
probes lost 10.1.0.5:8080 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops none
probes refused 10.1.0.5:8080 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 unreachable from 10.1.9.1
run 5s
expect ops none
probes unreachable 10.1.0.5:8080 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 unreachable from 10.1.9.2
run 5s
expect ops none
probes refused 10.1.0.5:8080 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset from 10.1.9.3
run 5s
expect ops none; problem none
# It rejects the client everywhere, and drops the probes.
probes lost 10.1.0.5:8080 10.1.0.6:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset from 10.1.9.4
report 10.96.0.10:80/tcp 10.1.0.5:8080 reset from 10.1.9.4
run 5s
expect ops none; problem none
# It blocks the node as a client, which only the pod on this node serves.
report 10.96.0.10:80/tcp 10.1.0.5:8080 from node
report 10.96.0.10:80/tcp 10.1.0.7:8080 served from node
run 5s
expect ops none
# The pod on this node has crashed, and another one works.
report 10.96.0.10:80/tcp 10.1.0.6:8080 served from 10.1.9.6
probes refused 10.1.0.7:8080
report 10.96.0.10:80/tcp 10.1.0.7:8080 reset from 10.1.9.5
run 5ms
expect ops rs-zero 10.1.0.7:8080
probes accepted all
