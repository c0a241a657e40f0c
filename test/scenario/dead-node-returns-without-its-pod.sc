# The node is back, but the backend that showed its death refuses, and is quicker at that than the node's answer.
option second-try on
service web/http 10.96.0.10:80/tcp
service dns/dns 10.96.0.53:53/udp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint dns/dns 10.1.2.5:53 on n2
endpoint dns/dns 10.1.2.6:53 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
probes lost 192.168.0.2 10.1.0.5 10.1.2.5
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 5s
expect ops rs-zero 10.1.0.5:8080, rs-del 10.1.2.5:53
probes accepted after 3ms all
probes refused 10.1.0.5:8080
run 2s
expect ops rs-add 10.1.2.5:53; problem refuses
probes accepted all
