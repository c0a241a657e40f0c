# A load balancer lists the addresses of Nodes, which are steered in spite of the option. This node's own is on a NAT router, and another
# node joins late.
no-fault a new process does not know the Nodes
option bind-load-balancers on
pass
node n1 203.0.113.1
service own/http 10.96.0.10:80/tcp balancer 203.0.113.1
service late/http 10.96.0.11:80/tcp balancer 203.0.113.2
endpoint own/http 10.1.0.5:8080
endpoint late/http 10.1.0.6:8080
run 1s
expect address 203.0.113.1 unbound unguarded; element steered { 203.0.113.1 . tcp . 80 }; address 203.0.113.2 bound; problem none
connect one 203.0.113.2:80/tcp
close one
node n2 203.0.113.2
pass
expect address 203.0.113.2 unbound unguarded
run 1s
expect element steered { 203.0.113.2 . tcp . 80 }; served 203.0.113.2:80/tcp
