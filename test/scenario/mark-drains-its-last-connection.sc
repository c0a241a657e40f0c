# A firewall mark has no address to bind. A server that leaves it drains like any other.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
expect vs FWM:7; rs 10.1.0.5:0 weight 1; address 203.0.113.10 none; served none; state FWM:7 serving; journal vs FWM:7; problem none
connect held FWM:7 to 10.1.0.5:0
remove endpoint web 10.1.0.5:0
run 5m
expect ops rs-zero 10.1.0.5:0; backend 10.1.0.5 draining; conn held open; element wide-servers { 10.1.0.5 . 10.1.0.5 }
connect next FWM:7 to 10.1.0.6:0
reset held
run 20s
expect rs 10.1.0.5:0 none; element wide-servers { 10.1.0.5 . 10.1.0.5 } none; outcome 10.1.0.5:0 empty
