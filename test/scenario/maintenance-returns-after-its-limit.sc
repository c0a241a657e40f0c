# But not before the kernel has dropped its connections. An empty server outlasts its limit and a restart.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp drain-limit 30s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
foreign node-ip-add 203.0.113.10
pass
connect c1 203.0.113.10:80/tcp to 10.1.0.5:80
endpoint web 10.1.0.5:80 notready
run 35s
expect cut c1; outcome 10.1.0.5:80 limit cut 1; rs 10.1.0.5:80 weight 0 active 0; backend 10.1.0.5:80 drained
run 1m
restart
run 5s
expect ops none; backend 10.1.0.5:80 drained
