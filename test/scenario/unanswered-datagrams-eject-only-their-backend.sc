# A server that never answers may be healthy, so its node's silence does not count against other backends.
option second-try on
no-fault the Nodes are not repeated after a death
service web/http 10.96.0.10:80/tcp
service log/in 10.96.0.14:514/udp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint log/in 10.1.4.5:514 on n2
endpoint log/in 10.1.4.6:514 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
probes lost 192.168.0.2 10.1.0.5 10.1.4.5
report 10.96.0.14:514/udp 10.1.4.5:514
run 2s
expect ops rs-zero 10.1.4.5:514
report 10.96.0.10:80/tcp 10.1.0.5:8080
run 2s
expect ops rs-zero 10.1.0.5:8080; ejected 10.1.0.5:8080 node-silent
probes accepted all
run 2s
expect problem none
