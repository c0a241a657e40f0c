option drain-sessions keep
option pair vrrp
foreign node-ip-add 203.0.113.10
service web 203.0.113.10:0/tcp affinity 600s
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect first 203.0.113.10:0/tcp to 10.1.0.5:0 from alice
operator drain 10.1.0.5
run 5s
connect second 203.0.113.10:0/tcp to 10.1.0.5:0 from alice
connect other 203.0.113.10:0/tcp to 10.1.0.6:0 from bob
reset first
reset second
run 5m
expect backend 10.1.0.5 draining
run 10m
expect backend 10.1.0.5 drained; rs 10.1.0.5:0 weight 0
operator undrain 10.1.0.5
pass
expect rs 10.1.0.5:0 weight 1
