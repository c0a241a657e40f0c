no-fault an entry that another process adds with NAT changes the forwarding method
option source manifests
foreign node-ip-add 10.1.0.1
service rest 203.0.113.10:0/tcp affinity 600s forwarding route
endpoint rest 10.1.0.1:0
pass
expect problem refuses clients that it sends to itself; advice add a `firewall-mark`
