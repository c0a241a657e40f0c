# A load balancer's address changes from bound to steered and back. Its connection is never out of reach, whatever fails.
option bind-load-balancers on
option linger 0s
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200
endpoint web/http 10.1.0.5:8080
pass
connect one 203.0.113.200:80/tcp
expect address 203.0.113.200 bound guarded; address 192.0.0.83 none
option bind-load-balancers off
restart
run 1s
expect address 203.0.113.200 unbound unguarded; address 192.0.0.83 bound guarded; conn one open
# kube-proxy has run in between.
restart
foreign addr-add 203.0.113.200
run 1s
expect address 203.0.113.200 unbound unguarded; conn one open
option bind-load-balancers on
restart
run 1s
expect address 203.0.113.200 bound guarded; address 192.0.0.83 none; conn one open
