# The address beside the mark tells the role. A failover changes nothing in the table.
option pair vrrp
service web FWM:7 address 203.0.113.10 forwarding route
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
expect state FWM:7 standby; rs 10.1.0.5:0 weight 1; problem none
foreign node-ip-add 203.0.113.10
pass
expect ops none; state FWM:7 serving
foreign node-ip-del 203.0.113.10
pass
expect ops none; state FWM:7 standby
