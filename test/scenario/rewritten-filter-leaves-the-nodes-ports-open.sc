# A deleted node port drains, and a start writes the filter from scratch. Only that port refuses: the node keeps its others.
foreign node-ip-add 198.51.100.1
service web/http 10.96.0.10:80/tcp node-port 30080 service-drain-limit none
endpoint web/http 10.1.0.5:8080
pass
connect one 198.51.100.1:30080/tcp
remove service web
run 3s
restart
foreign flush-filter
run 3s
expect address 198.51.100.1 unbound unguarded; element node-port { 198.51.100.1 . tcp . 30080 }; conn one open

# Meanwhile the address has moved to another machine.
restart
foreign flush-filter
foreign node-ip-del 198.51.100.1
run 3s
expect address 198.51.100.1 unbound unguarded
