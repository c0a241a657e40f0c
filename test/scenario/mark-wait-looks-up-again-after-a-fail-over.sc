# What was true before this director became the standby proves nothing afterwards.
option pair vrrp
option connection-sync on
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
operator drain 10.1.0.5
run 3s
expect backend 10.1.0.5 drained
foreign node-ip-del 203.0.113.10
run 10s
synced copy 203.0.113.10:443/tcp 10.1.0.5:443
expect backend 10.1.0.5 draining standby; row 10.1.0.5:0 may be the standby
foreign node-ip-add 203.0.113.10
pass
connections unreadable
expect backend 10.1.0.5 draining unknown
connections readable
run 2s
expect backend 10.1.0.5 draining synced
operator undrain 10.1.0.5
pass
