# A load balancer withdraws an address: first this node's own, then a steered one. Their connections last as long as the Service.
foreign node-ip-add 198.51.100.1
service web/http 10.96.0.10:80/tcp balancer 198.51.100.1
endpoint web/http 10.1.0.5:8080
pass
connect own 198.51.100.1:80/tcp
service web/http 10.96.0.10:80/tcp balancer 203.0.113.2
run 100ms
expect served 198.51.100.1:80/tcp no; element node-port { 198.51.100.1 . tcp . 80 } none; address 198.51.100.1 unbound unguarded
connect steered 203.0.113.2:80/tcp
service web/http 10.96.0.10:80/tcp balancer 203.0.113.3
run 2m
restart
run 2m
expect conn own open; conn steered open; element node-port { 203.0.113.2 . tcp . 80 } none; address 198.51.100.1 unbound unguarded
remove service web
run 50s
expect conn own open; conn steered open
run 30s
expect cut own; cut steered; address 203.0.113.2 none
