option source manifests
service web FWM:7 address 203.0.113.10 marks 80,511-768
endpoint web 10.1.0.5:0
pass
expect address 203.0.113.10 bound guarded; log 1 times start marking 259 ports; problem none
connect a 203.0.113.10:80/tcp to 10.1.0.5:0
connect b 203.0.113.10:600/tcp
expect refused 203.0.113.10:510/tcp; refused 203.0.113.10:769/tcp
expect way 203.0.113.10:767/tcp served; way 203.0.113.10:769/tcp refused 511-768/tcp

foreign flush-filter
pass
connect c 203.0.113.10:511/tcp
restart
pass
expect ops none
connect d 203.0.113.10:768/tcp

remove service web
pass
expect refused 203.0.113.10:80/tcp; address 203.0.113.10 bound guarded; conn a open
reset a
reset b
reset c
reset d
run 1m
expect vs FWM:7 none; address 203.0.113.10 none; element wide-ips { 203.0.113.10 } none
