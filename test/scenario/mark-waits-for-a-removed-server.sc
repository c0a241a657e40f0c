# It leaves the table at a count of zero, which does not end its uncounted connections.
option pair vrrp
option connection-sync on
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
synced copy 203.0.113.10:443/tcp 10.1.0.5:443
operator drain 10.1.0.5
remove endpoint web 10.1.0.5:0
run 3s
expect rs 10.1.0.5:0 none; backend 10.1.0.5 draining synced
restart
run 3s
expect backend 10.1.0.5 draining synced
reset copy
run 11s
expect backend 10.1.0.5 drained
