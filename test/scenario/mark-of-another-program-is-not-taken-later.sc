# After the first start, naming a mark does not make it sluice's.
option pair vrrp
foreign node-ip-add 203.0.113.10
service shop 203.0.113.10:80/tcp
endpoint shop 10.1.0.7:80
pass
foreign vs-add FWM:7 sh
foreign rs-add FWM:7 10.9.0.1:0 3
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
run 70s
expect vs FWM:7 sched sh; rs 10.9.0.1:0 weight 3; rs 10.1.0.5:0 none; journal vs FWM:7 none
operator drain 10.1.0.5
pass
expect backend 10.1.0.5 draining foreign; hook 10.1.0.5 waits
operator undrain 10.1.0.5
restart
run 70s
expect ops none; journal vs FWM:7 none
foreign vs-del FWM:7
run 70s
expect rs 10.1.0.5:0 weight 1; journal vs FWM:7; problem none
