# Their sites may rely on the clients' own addresses, and on a rule at any priority.
option pair vrrp
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
service rest 203.0.113.11:0/tcp affinity 600s
endpoint rest 10.1.0.7:0
pass
expect element wide-ips { 203.0.113.10 } none; element wide-ips { 203.0.113.11 } none
service web FWM:7 marks 80
pass
expect element wide-ips { 203.0.113.10 }; address 203.0.113.10 none
