# A standby keeps its copies of the connections. The limit counts from when it has the address.
option pair vrrp
option connection-sync on
service web 203.0.113.10:80/tcp health-check tcp failed-drain-limit 30s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
counters 10.1.0.5:80 active 3 inactive 0
check 10.1.0.5:80 of web fails
run 2m
expect rs 10.1.0.5:80 weight 0 active 3
foreign node-ip-add 203.0.113.10
run 28s
expect rs 10.1.0.5:80 weight 0 active 3
run 4s
expect rs 10.1.0.5:80 none; cut 10.1.0.5:80
check 10.1.0.5:80 of web passes
pass
