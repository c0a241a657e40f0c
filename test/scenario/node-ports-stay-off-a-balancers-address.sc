# kube-vip's leader has the Services' addresses on its device. Node ports are not served there, whether the address or the status comes
# first. They stay at the node's main address, which K3s lists as a load balancer's too.
foreign node-ip-add 192.0.2.1
service web/http 10.96.0.10:80/tcp node-port 30080 balancer 192.0.2.101
service k3s/http 10.96.0.11:80/tcp balancer 192.0.2.1
endpoint web/http 10.1.0.5:8080
pass
foreign node-ip-add 192.0.2.101
foreign node-ip-add 192.0.2.102
run 1s
expect served 192.0.2.1:30080/tcp; served 192.0.2.101:80/tcp; vs 192.0.2.101:30080/tcp none; served 192.0.2.102:30080/tcp
service late/http 10.96.0.12:80/tcp balancer 192.0.2.102
run 1s
expect vs 192.0.2.102:30080/tcp none
remove service late
run 1s
expect served 192.0.2.102:30080/tcp
