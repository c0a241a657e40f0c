# Only the journal says that the mark is sluice's.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web FWM:7 address 203.0.113.10
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect held FWM:7 to 10.1.0.5:0
die before op 1
remove service web
restart
run 30s
expect rs 10.1.0.5:0 weight 0; conn held open; unclaimed none
reset held
run 20s
expect vs FWM:7 none; journal vs FWM:7 none
