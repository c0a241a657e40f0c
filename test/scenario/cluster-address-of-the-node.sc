# In a manifest, a cluster IP that is also the node's own address is served only by port: a guard for the whole address would cut off the node. The address may be added and removed.
option source manifests
foreign node-ip-add 198.51.100.1
service web/http 198.51.100.1:80/tcp
endpoint web/http 10.1.0.5:8080
pass
expect address 198.51.100.1 unbound unguarded; served 198.51.100.1:80/tcp; element node-port { 198.51.100.1 . tcp . 80 }
connect one 198.51.100.1:80/tcp
foreign node-ip-del 198.51.100.1
run 1s
expect address 198.51.100.1 bound guarded; served 198.51.100.1:80/tcp; element node-port { 198.51.100.1 . tcp . 80 } none; conn one open
foreign node-ip-add 198.51.100.1
run 1s
expect address 198.51.100.1 unbound unguarded; served 198.51.100.1:80/tcp; element node-port { 198.51.100.1 . tcp . 80 }; conn one open
restart
run 1s
expect messages 0
remove service web
run 3m
expect vs 198.51.100.1:80/tcp none; element node-port { 198.51.100.1 . tcp . 80 } none; cut one
