# Not even if another Service ejects the same port of that server.
option second-try on
no-fault the Nodes are not repeated after a death
service each/in 10.96.0.13:514/udp one-packet true
service flows/in 10.96.0.14:514/udp
endpoint each/in 10.1.4.5:514 on n2
endpoint each/in 10.1.4.6:514 on n3
endpoint flows/in 10.1.4.5:514 on n2
endpoint flows/in 10.1.4.6:514 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
run 1s
probes lost 192.168.0.2 10.1.4.5
report 10.96.0.13:514/udp 10.1.4.5:514
run 2s
expect ops none
report 10.96.0.14:514/udp 10.1.4.5:514
run 2s
expect ops rs-zero 10.1.4.5:514
probes accepted all
run 2s
expect problem none
