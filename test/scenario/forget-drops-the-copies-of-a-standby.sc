# The fake kernel calls that a cut, but sluice reports none, and no client hears of it. Two idle tests come before.
option pair vrrp
option connection-sync on
option source manifests
option drain-sessions keep
service web 203.0.113.10:80/tcp affinity 600s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
endpoint web 10.1.0.7:80
pass
synced c1 203.0.113.10:80/tcp 10.1.0.5:80
synced c3 203.0.113.10:80/tcp 10.1.0.7:80
session alice 203.0.113.10:80/tcp 10.1.0.5:80
endpoint web 10.1.0.5:80 notready
operator drain 10.1.0.7:80
run 2s
expect segments 2
operator forget 10.1.0.5:80 10.1.0.7:80
run 3s
expect cut c1; cut c3; segments 2; notified c1 nobody; outcome 10.1.0.5:80 empty cut 0; outcome 10.1.0.7:80 empty cut 0; log this standby drops its copies
expect rs 10.1.0.5:80 weight 0 active 0; rs 10.1.0.7:80 weight 0 active 0; backend 10.1.0.5:80 drained; journal hand 10.1.0.5:80 none
foreign node-ip-add 203.0.113.10
pass
connect c2 203.0.113.10:80/tcp to 10.1.0.6:80 from alice
