# The address arrives between the request and the plan.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
operator drain 10.1.0.5:80
run 2s
operator forget 10.1.0.5:80
foreign node-ip-add 203.0.113.10
run 2s
foreign node-ip-del 203.0.113.10
run 2s
expect conn c1 open; rs 10.1.0.5:80 weight 0 active 1
