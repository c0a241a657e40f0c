# A port that has never answered ejects no node. If it closes later, the node's pods show that the node lives.
option second-try on
no-fault the Nodes are not repeated after a death
service web/http 10.96.0.10:80/tcp
service log/in 10.96.0.14:514/udp
service dns/dns 10.96.0.53:53/udp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint log/in 10.1.4.5:514 on n2
endpoint log/in 10.1.4.6:514 on n3
endpoint dns/dns 10.1.5.6:53 on n3
endpoint dns/dns 10.1.5.7:53 on n4
probes lost 192.168.0.2 10.1.0.5 10.1.4.5
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
report 10.96.0.14:514/udp 10.1.4.5:514
run 1m
expect ops none; problem none
probes lost 192.168.0.3
report 10.96.0.53:53/udp 10.1.5.6:53
report 10.96.0.53:53/udp 10.1.5.6:53 served
run 1s
report 10.96.0.53:53/udp 10.1.5.6:53
run 2s
expect rs 10.1.0.6:8080 weight 1; rs 10.1.5.6:53 weight 1; problem none
# From then on, its port counts no more.
probes lost 10.1.0.6 10.1.4.6 10.1.5.6
run 1s
report 10.96.0.53:53/udp 10.1.5.6:53
run 1m
expect ops none
