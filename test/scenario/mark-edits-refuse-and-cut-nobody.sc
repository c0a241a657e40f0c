# One port, an own mark, another one, all ports, a mark, and one port again. A client comes in the middle of each edit.
no-fault its clients come at certain operations, which a fault moves
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
pass
connect a 203.0.113.10:80/tcp

remove service web
service web FWM:7 address 203.0.113.10 marks 80,443
at rs-add connect b 203.0.113.10:80/tcp
run 2m
expect conn a open; conn b open; cut none
connect c 203.0.113.10:443/tcp

remove service web
service web FWM:8 address 203.0.113.10 marks 80,443
at rs-add connect d 203.0.113.10:443/tcp
run 2m
expect conn c open; conn d open; cut none; problem none
connect e 203.0.113.10:443/tcp

remove service web
service web 203.0.113.10:0/tcp affinity 600s
reset a
reset b
run 15s
at rs-zero connect f 203.0.113.10:443/tcp
restart
run 2m
expect conn e open; cut none
connect g 203.0.113.10:22/tcp

remove service web
service web FWM:9 address 203.0.113.10 marks 80,443
at rs-add connect h 203.0.113.10:443/tcp
run 2m
expect conn g open; conn h open; cut none
reset g
reset h
connect i 203.0.113.10:80/tcp

remove service web
service web 203.0.113.10:80/tcp
at serve connect j 203.0.113.10:80/tcp
run 2m
expect conn i open; conn j open; cut none; refused 203.0.113.10:443/tcp
