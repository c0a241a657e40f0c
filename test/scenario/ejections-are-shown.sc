# Status, why and the history name each ejected backend with its cause, also one that the kernel no longer has. A dead node is one problem.
no-fault it counts the records of the history
option second-try on
service web/http 10.96.0.10:80/tcp
service dns/dns 10.96.0.53:53/udp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint web/http 10.1.0.7:8080 on n4
endpoint dns/dns 10.1.2.5:53 on n2
endpoint dns/dns 10.1.2.6:53 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
report 10.96.0.53:53/udp 10.1.2.5:53
report 10.96.0.53:53/udp 10.1.2.5:53 served
run 1s
probes lost 192.168.0.2 10.1.0.5 10.1.2.5
report 10.96.0.53:53/udp 10.1.2.5:53
run 2s
expect ejected 10.1.2.5:53 node-silent; ejected 10.1.0.5:8080 node-silent; ejected 10.1.2.6:53 none
expect step default/dns backends 1 of 2 get; step default/dns ejected 10.1.2.5:53 failing; step default/dns is on a node that does not answer
expect history dns 2 backend 10.1.2.5:53 is failing: it is on a node that does not answer
expect first-line node n2 does not answer; log 0 times service=default/web: 10.96.0.10:80/tcp
# Another cause is a problem of its own.
probes refused 10.1.0.6
report 10.96.0.10:80/tcp 10.1.0.6:8080 reset
run 2s
expect ejected 10.1.0.6:8080 refuses; problem default/web; first-line 1 other problem
expect log 1 times service=default/web: 10.96.0.10:80/tcp
probes accepted all
run 3s
expect ejected 10.1.2.5:53 none; ejected 10.1.0.6:8080 none; problem none
