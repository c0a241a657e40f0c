# A standby that is a backend too has to serve what the active director sends, whatever it remembers from its own time as such.
option pair vrrp
option drain-sessions keep
foreign node-ip-add 203.0.113.102
foreign node-ip-add 203.0.113.10
service web 203.0.113.10:80/tcp forwarding route affinity 600s
endpoint web 203.0.113.100:80
endpoint web 203.0.113.101:80
endpoint web 203.0.113.102:80
pass
connect c1 203.0.113.10:80/tcp to 203.0.113.100:80 from alice
connect c2 203.0.113.10:80/tcp to 203.0.113.101:80 from bob
operator drain 203.0.113.100
run 1s
foreign node-ip-hide 203.0.113.10
run 1s
expect ops rs-del 203.0.113.100:80 203.0.113.101:80; cut c1; cut c2; note 203.0.113.101:80 passive; problem none
connect c3 203.0.113.10:80/tcp to 203.0.113.102:80 from alice
connect c4 203.0.113.10:80/tcp to 203.0.113.102:80 from bob
foreign node-ip-announce 203.0.113.10
pass
expect ops rs-add 203.0.113.101:80
