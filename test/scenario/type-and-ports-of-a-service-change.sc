# ClusterIP, NodePort, LoadBalancer, another node port, another port, and back. Each change opens what is new and closes what is old; no connection is cut.
foreign node-ip-add 198.51.100.1
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect c1 10.96.0.10:80/tcp
service web/http 10.96.0.10:80/tcp node-port 30080
pass
expect served 10.96.0.10:80/tcp; served 198.51.100.1:30080/tcp
connect c2 198.51.100.1:30080/tcp
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200
pass
expect served 198.51.100.1:30080/tcp; served 203.0.113.200:80/tcp
connect c3 203.0.113.200:80/tcp
service web/http 10.96.0.10:80/tcp node-port 30081
pass
expect refused 198.51.100.1:30080/tcp; served 198.51.100.1:30081/tcp; served 203.0.113.200:80/tcp; conn c2 open
service web/http 10.96.0.10:81/tcp
pass
expect refused 10.96.0.10:80/tcp; served 203.0.113.200:80/tcp no; served 10.96.0.10:81/tcp; served 203.0.113.200:81/tcp; served 198.51.100.1:30081/tcp; conn c1 open; conn c3 open
service web/http 10.96.0.10:81/tcp node-port 0 balancer none
pass
expect served 10.96.0.10:81/tcp; served 203.0.113.200:81/tcp no; refused 198.51.100.1:30081/tcp; conn c1 open; conn c2 open; conn c3 open
reset c1
reset c2
reset c3
run 40s
expect served count 1; address 203.0.113.200 none; vs 198.51.100.1:30080/tcp none; vs 198.51.100.1:30081/tcp none; element node-port { 198.51.100.1 . tcp . 30081 } none
