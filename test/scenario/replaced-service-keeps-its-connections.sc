# In a cluster, a deleted Service's connections go on, unless they keep an address from its owner, or the Service sets a limit.
no-fault it lasts long, and its deletions are like any other at a limit
option service-drain-limit cluster
foreign node-ip-add 192.168.0.1
service web/http 10.96.0.10:80/tcp node-port 30080 external 203.0.113.5
service db/sql 10.96.0.20:5432/tcp service-drain-limit 30s
endpoint web/http 10.1.0.5:8080
endpoint db/sql 10.1.1.5:5432
pass
connect inside 10.96.0.10:80/tcp
connect port 192.168.0.1:30080/tcp
connect outside 203.0.113.5:80/tcp
connect query 10.96.0.20:5432/tcp
remove service web
remove service db
run 1s
service web/http 10.96.0.11:80/tcp
run 31s
expect cut query; conn outside open
run 30s
expect cut outside
restart
run 10m
expect conn inside open; conn port open
