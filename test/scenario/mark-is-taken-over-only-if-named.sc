# A first start takes the mark that a Service names, with its connections, and leaves the others.
option pair vrrp
foreign node-ip-add 203.0.113.10
foreign vs-add FWM:7 wlc
foreign rs-add FWM:7 10.1.0.5:0 1
foreign vs-add FWM:8 wlc
foreign rs-add FWM:8 10.9.0.1:0 3
foreign vs-add FWM:7/ipv6 wlc
foreign vs-add 203.0.113.10:0/tcp wlc affinity 300s
connect held FWM:7 to 10.1.0.5:0
service web FWM:7 address 203.0.113.10 scheduler wlc
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
run 70s
expect messages 1 rs-add; messages 0 vs-add; rs 10.1.0.6:0 weight 1; conn held open; journal vs FWM:7
expect journal vs FWM:8 none; journal vs FWM:7/ipv6 none; journal vs 203.0.113.10:0/tcp none
restart without-journal
run 70s
expect ops none; journal vs FWM:7; journal vs FWM:8 none
reset held
remove service web
run 200s
expect vs FWM:7 none; rs 10.9.0.1:0 weight 3; vs FWM:7/ipv6 sched wlc; vs 203.0.113.10:0/tcp affinity 300s
