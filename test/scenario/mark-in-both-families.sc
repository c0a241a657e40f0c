# One number is two virtual servers. A drain of one address leaves the other.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
service web FWM:7/ipv6
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
endpoint web [fd00:1::5]:0
endpoint web [fd00:1::6]:0
pass
connect four FWM:7 to 10.1.0.5:0
connect six FWM:7/ipv6 to [fd00:1::5]:0
operator drain fd00:1::5
run 5s
expect ops rs-zero [fd00:1::5]:0@FWM:7/ipv6; backend fd00:1::5 draining; backend 10.1.0.5 served
restart
run 5s
expect ops none; conn four open; conn six open
operator undrain fd00:1::5
pass
expect rs [fd00:1::5]:0 weight 1
