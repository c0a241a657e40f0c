# A server in service, one that only fails its check, another Service, and the active director.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp health-check tcp
service api 203.0.113.11:80/tcp
service mark FWM:7 forwarding route
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
endpoint api 10.1.0.7:80
endpoint api 10.1.0.6:80
endpoint mark 10.1.0.7:0
endpoint mark 10.1.0.6:0
foreign node-ip-add 203.0.113.11
run 5s
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
synced c2 203.0.113.10:80/tcp 10.1.0.6:80
synced c3 203.0.113.10:80/tcp 10.1.0.7:80
synced c4 203.0.113.11:80/tcp 10.1.0.7:80
synced c5 FWM:7 10.1.0.7:0
check 10.1.0.5:80 of web fails
operator drain 10.1.0.7
run 2s
operator forget 10.1.0.5:80 10.1.0.6:80
operator forget 10.1.0.7 of api
operator forget 10.1.0.7 of mark
operator forget 10.1.0.7:80 affinity
run 2s
expect ops none
foreign node-ip-del 203.0.113.11
run 2s
expect messages 0 rs-del
check 10.1.0.5:80 of web passes
run 2s
