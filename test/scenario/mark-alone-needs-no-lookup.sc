# Without a sync daemon, a table that cannot be read holds no wait.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect own FWM:7 to 10.1.0.5:0
reset own
connections unreadable
operator drain 10.1.0.5
run 12s
expect backend 10.1.0.5 drained
operator undrain 10.1.0.5
pass
