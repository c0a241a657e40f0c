# For 10 s, silence steers only what may go anywhere: new TCP connections, new UDP flows, and queries of DNS.
option second-try on
no-fault the Nodes are not repeated after a death
service web/http 10.96.0.10:80/tcp
service shop/http 10.96.0.11:80/tcp affinity 600s
service hash/http 10.96.0.12:80/tcp scheduler sh
service db/sql 10.96.0.13:80/tcp
service game/play 10.96.0.14:80/udp
service dns/dns 10.96.0.53:53/udp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint shop/http 10.1.1.5:8080 on n2
endpoint shop/http 10.1.1.6:8080 on n3
endpoint hash/http 10.1.2.5:8080 on n2
endpoint hash/http 10.1.2.6:8080 on n3
endpoint db/sql 10.1.3.5:8080 on n2
endpoint db/sql 10.1.3.6:8080 on n3 slice sorry backup
endpoint game/play 10.1.4.5:8080 on n2
endpoint game/play 10.1.4.6:8080 on n3
endpoint dns/dns 10.1.5.5:53 on n2
endpoint dns/dns 10.1.5.6:53 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
probes lost 192.168.0.2 10.1.0.5 10.1.1.5 10.1.2.5 10.1.3.5 10.1.4.5 10.1.5.5
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 8s
expect ops rs-zero 10.1.0.5:8080 10.1.4.5:8080, rs-del 10.1.5.5:53; first-line node n2 does not answer
run 3s
expect rs 10.1.1.5:8080 weight 0; rs 10.1.2.5:8080 weight 0; rs 10.1.3.6:8080 weight 1; rs 10.1.4.5:8080 none
probes accepted all
run 2s
expect problem none
