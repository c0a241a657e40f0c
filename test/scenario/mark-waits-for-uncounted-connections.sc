# The other director has another mark, so the kernel counts none of its connections. A limit cuts only the others.
option pair vrrp
option connection-sync on
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect own FWM:7 to 10.1.0.5:0
synced copy 203.0.113.10:443/tcp 10.1.0.5:443
operator drain 10.1.0.5 limit 10s
run 3s
expect backend 10.1.0.5 draining open
run 10s
expect cut own; conn copy open; rs 10.1.0.5:0 none; backend 10.1.0.5 draining synced; hook 10.1.0.5 quiet
expect row 10.1.0.5:0 draining by operator
close copy
run 100s
expect backend 10.1.0.5 draining synced
run 30s
expect backend 10.1.0.5 drained
