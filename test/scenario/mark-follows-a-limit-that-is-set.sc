# A single director that has the address only on lo counts as a standby. That stops only the default limit.
option pair vrrp
foreign node-ip-add 203.0.113.10
foreign node-ip-hide 203.0.113.10
service web FWM:7 address 203.0.113.10 health-check tcp failed-drain-limit 5s
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect client FWM:7 to 10.1.0.5:0
check 10.1.0.5:0 of web fails
run 6s
expect cut client
check 10.1.0.5:0 of web passes
run 10s
expect rs 10.1.0.5:0 weight 1
