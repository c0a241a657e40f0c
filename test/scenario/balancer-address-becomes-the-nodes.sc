# The node gets a load balancer's address on its own device: sluice serves it there in place. When the node loses it, sluice steers it again.
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200
endpoint web/http 10.1.0.5:8080
pass
connect one 203.0.113.200:80/tcp
foreign node-ip-add 203.0.113.200
run 1s
expect address 203.0.113.200 unbound unguarded; served 203.0.113.200:80/tcp; element node-port { 203.0.113.200 . tcp . 80 }; conn one open
expect element steered { 203.0.113.200 . tcp . 80 } none
foreign node-ip-del 203.0.113.200
run 1s
expect address 203.0.113.200 unbound unguarded; served 203.0.113.200:80/tcp; element steered { 203.0.113.200 . tcp . 80 }
