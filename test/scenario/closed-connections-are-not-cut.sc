# IPVS still counts a closed connection when the limit ends the drain. Only the open and the half-closed one are cut.
no-fault it counts what is cut
option drain-limit 10s
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
pass
connect open 10.96.0.10:80/tcp
connect half 10.96.0.10:80/tcp
connect done 10.96.0.10:80/tcp
fin half
close done
endpoint web/http 10.1.0.6:8080
remove endpoint web/http 10.1.0.5:8080
run 12s
expect outcome 10.1.0.5:8080 limit cut 2; cut open; cut half
