# Also a server whose operator drain comes before its first health check.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp forwarding tunnel health-check tcp health-check-first true
endpoint web 10.1.0.5:80 notready
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
operator drain 10.1.0.7:80 force
run 1s
expect rs 10.1.0.5:80 weight 0; rs 10.1.0.7:80 weight 0; messages 0 rs-zero; backend 10.1.0.5:80 drained
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
synced c3 203.0.113.10:80/tcp 10.1.0.7:80
foreign node-ip-add 203.0.113.10
run 2s
expect backend 10.1.0.5:80 draining; backend 10.1.0.7:80 draining
