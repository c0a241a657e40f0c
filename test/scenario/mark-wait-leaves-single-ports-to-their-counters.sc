# A closed copy at a single port is proved closed as usual, so the mark need not wait until the kernel forgets it.
option pair vrrp
option connection-sync on
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
service shop 203.0.113.11:80/tcp
endpoint shop 10.1.0.5:80
endpoint shop 10.1.0.6:80
pass
synced copy 203.0.113.11:80/tcp 10.1.0.5:80
operator drain 10.1.0.5
run 3s
expect backend 10.1.0.5 draining open
close copy
run 10s
expect conn copy closed; backend 10.1.0.5 drained
operator undrain 10.1.0.5
pass
