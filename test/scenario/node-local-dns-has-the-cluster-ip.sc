# A cache puts the cluster IP on its own device while it runs. sluice leaves the address to it so long, also after a restart.
service dns/udp 10.96.0.10:53/udp
endpoint dns/udp 10.1.0.5:53
pass
foreign node-ip-add 10.96.0.10
run 1s
expect address 10.96.0.10 none; vs 10.96.0.10:53/udp none; problem none; way default/dns unserved program
restart
run 1s
expect messages 0
foreign node-ip-del 10.96.0.10
run 1s
expect address 10.96.0.10 bound guarded; served 10.96.0.10:53/udp
