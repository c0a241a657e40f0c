# If this node reaches no other, its own backends serve. Without any, all stay in service.
option second-try on
no-fault the Nodes are not repeated after a death
service web/http 10.96.0.10:80/tcp
service api/http 10.96.0.11:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 on n3
endpoint web/http 10.1.0.7:8080 here
endpoint api/http 10.1.1.5:8080 on n2
endpoint api/http 10.1.1.6:8080 on n3
pass
node n1 192.168.0.1
node n2 192.168.0.2
node n3 192.168.0.3
node n4 192.168.0.4
run 1s
probes lost all
probes accepted 10.1.0.7:8080
report 10.96.0.10:80/tcp 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080
run 5s
expect ops rs-zero 10.1.0.5:8080 10.1.0.6:8080
probes accepted all
run 1s
expect ops rs-raise 10.1.0.5:8080 10.1.0.6:8080; problem none
