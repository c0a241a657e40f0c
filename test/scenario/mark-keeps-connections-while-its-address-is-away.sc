# Without sync, a director that was active still has connections, which go on if the address returns.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10 health-check tcp failed-drain-limit 10s
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect a FWM:7 to 10.1.0.5:0
foreign node-ip-del 203.0.113.10
check 10.1.0.5:0 of web fails
run 1m
expect conn a open
foreign node-ip-add 203.0.113.10
run 12s
expect cut a
