# A node stays dead when its Node is deleted before its endpoints, and until its last endpoint has left.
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
expect rs 10.1.2.5:53 none
remove node n2
run 30s
expect ops none
remove endpoint web/http 10.1.0.5:8080
run 8s
expect rs 10.1.0.5:8080 none; rs 10.1.2.5:53 none
remove endpoint dns/dns 10.1.2.5:53
run 3s
expect problem none
run 1m
expect probes 0
