# All endpoints of a silent node are ejected, in all Services, whichever of them was reported. UDP flows move on only by a deletion.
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
expect probes 3
connect held 10.96.0.10:80/tcp to 10.1.0.5:8080
report 10.96.0.53:53/udp 10.1.2.5:53
report 10.96.0.53:53/udp 10.1.2.5:53 served
run 5s
expect ops none; probes 0
probes lost 192.168.0.2 10.1.0.5 10.1.0.7 10.1.2.5
report 10.96.0.53:53/udp 10.1.2.5:53
run 1s
expect ops rs-zero 10.1.0.5:8080, rs-del 10.1.2.5:53; problem n2
endpoint web/http 10.1.0.7:8080 on n2
run 1m
expect ops none; drain none
# After two minutes the node has a trial, which one client's failure ends.
run 1m
expect rs 10.1.0.5:8080 weight 1; rs 10.1.2.5:53 weight 1; problem n2
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 500ms
expect rs 10.1.0.5:8080 weight 0; rs 10.1.2.5:53 none
probes accepted all
run 2s
expect rs 10.1.0.5:8080 weight 1; rs 10.1.0.7:8080 weight 1; rs 10.1.2.5:53 weight 1; problem none; conn held open
