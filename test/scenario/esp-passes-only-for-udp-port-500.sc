option source manifests
service web 203.0.113.9:500/tcp
endpoint web 10.1.0.5:500
service vpn 203.0.113.10:500/udp
endpoint vpn 10.1.0.5:500
pass
expect element ipsec-ips { 203.0.113.10 }; element ipsec-ips { 203.0.113.9 } none

foreign flush-filter
pass
expect element ipsec-ips { 203.0.113.10 }
restart
pass
expect ops none

remove service vpn
run 2m
expect element ipsec-ips { 203.0.113.10 } none
