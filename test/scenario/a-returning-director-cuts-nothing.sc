# A director loses its link to the servers, and with it the address. It has the address again before its next check.
# Even without connection sync, it still knows the connections.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web 203.0.113.10:80/tcp health-check tcp failed-drain-limit 30s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
counters 10.1.0.5:80 active 3 inactive 0
check 10.1.0.5:80 of web fails
run 10s
foreign node-ip-del 203.0.113.10
run 54s
foreign node-ip-add 203.0.113.10
run 25s
expect rs 10.1.0.5:80 weight 0 active 3
check 10.1.0.5:80 of web passes
run 10s
expect rs 10.1.0.5:80 weight 1 active 3
