# Port 0 and port 80 of one address are two virtual servers. Only the second is in the packet filter.
option pair vrrp
foreign node-ip-add 203.0.113.10
service rest 203.0.113.10:0/tcp affinity 600s
endpoint rest 10.1.0.5:0
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.6:80
pass
expect vs 203.0.113.10:0/tcp affinity 600s; served 203.0.113.10:80/tcp; served count 1; problem none
connect wide 203.0.113.10:0/tcp to 10.1.0.5:0
connect narrow 203.0.113.10:80/tcp to 10.1.0.6:80
remove service rest
run 30s
expect ops filter none:0/?, rs-zero 10.1.0.5:0; element wide-neighbours { 10.1.0.5 } none; conn wide open
reset wide
run 20s
expect vs 203.0.113.10:0/tcp none; served 203.0.113.10:80/tcp; conn narrow open
