# The nodes' network is in --ipvs-exclude-cidrs, to protect kube-vip's virtual server. kube-proxy served a node port and an external IP
# there all the same. They are taken over, and follow their pods. What no Service needs is left alone.
option exclude 192.0.2.0/24
foreign node-ip-add 192.0.2.1
foreign addr-add 192.0.2.50
foreign addr-add 192.0.2.77
foreign vs-add 192.0.2.1:30080/tcp rr
foreign rs-add 192.0.2.1:30080/tcp 10.1.0.5:8080 1
foreign vs-add 192.0.2.50:80/tcp rr
foreign rs-add 192.0.2.50:80/tcp 10.1.0.5:8080 1
foreign vs-add 192.0.2.1:6443/tcp rr
ours 192.0.2.1:30080/tcp
ours 192.0.2.50:80/tcp
service web/http 10.96.0.10:80/tcp node-port 30080 external 192.0.2.50
endpoint web/http 10.1.0.6:8080
run 30s
connect a 192.0.2.1:30080/tcp to 10.1.0.6:8080
connect b 192.0.2.50:80/tcp to 10.1.0.6:8080
expect problem none; unclaimed none; journal addr 192.0.2.50; address 192.0.2.77 bound unguarded; vs 192.0.2.1:6443/tcp
