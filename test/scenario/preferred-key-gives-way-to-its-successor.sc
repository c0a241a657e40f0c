# IPVS would go on choosing the old virtual server, and refuse all new clients while it drains.
no-fault it cuts connections
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
pass
connect a 203.0.113.10:80/tcp
remove service web
service renamed 203.0.113.10:0/tcp affinity 600s
endpoint renamed 10.1.0.5:0
pass
expect vs 203.0.113.10:80/tcp none; log IPVS would prefer it to its successor
connect b 203.0.113.10:80/tcp
run 2s
expect cut a

# A Service that is only deleted beside it keeps its minute.
service one 203.0.113.10:81/tcp
endpoint one 10.1.0.6:81
pass
connect c 203.0.113.10:81/tcp to 10.1.0.6:81
remove service one
run 30s
expect conn c open
reset c

service shop FWM:7 address 203.0.113.20
endpoint shop 10.1.0.7:0
service other FWM:8 address 203.0.113.30
endpoint other 10.1.0.7:0
pass
connect d FWM:7
connect e FWM:8
remove service shop
remove service other
service store 203.0.113.20:80/tcp
endpoint store 10.1.0.7:80
pass
expect vs FWM:7 none
run 2s
expect cut d; conn e open
reset e
