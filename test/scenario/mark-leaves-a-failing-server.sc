# Any connection of a mark may be a UDP flow, which would never leave by itself. A short failure cuts nothing.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect flow FWM:7 to 10.1.0.5:0
check 10.1.0.5:0 of web fails
run 29s
check 10.1.0.5:0 of web passes
run 1m
check 10.1.0.5:0 of web fails
run 29s
expect conn flow open
run 2s
expect cut flow
check 10.1.0.5:0 of web passes
run 10s
expect rs 10.1.0.5:0 weight 1
