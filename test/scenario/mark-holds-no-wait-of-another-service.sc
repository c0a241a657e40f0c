# The server has left a Service with a single port, and its connections in the mark do not count there.
option pair vrrp
option connection-sync on
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
service plain 203.0.113.10:25/tcp
endpoint plain 10.1.0.5:25
endpoint plain 10.1.0.6:25
pass
synced copy 203.0.113.10:443/tcp 10.1.0.5:443
operator drain 10.1.0.5 of plain
remove endpoint plain 10.1.0.5:25
run 3s
expect backend 10.1.0.5 of plain drained
reset copy
