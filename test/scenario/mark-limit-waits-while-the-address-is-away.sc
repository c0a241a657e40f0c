# Without sync of its own, too: the connection began here, or another program has copied it.
option pair vrrp
service web FWM:7 address 203.0.113.10 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect copy FWM:7 to 10.1.0.5:0
check 10.1.0.5:0 of web fails
run 2m
foreign node-ip-add 203.0.113.10
run 29s
expect conn copy open
run 2s
expect cut copy
check 10.1.0.5:0 of web passes
run 10s
expect rs 10.1.0.5:0 weight 1
