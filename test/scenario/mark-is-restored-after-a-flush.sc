option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10 scheduler wlc
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
foreign flush-vs
run 2s
expect ops vs-add FWM:7, rs-add 10.1.0.5:0 10.1.0.6:0
foreign vs-set FWM:7 sh
foreign rs-set FWM:7 10.1.0.5:0 9
run 70s
expect vs FWM:7 sched wlc; rs 10.1.0.5:0 weight 1
