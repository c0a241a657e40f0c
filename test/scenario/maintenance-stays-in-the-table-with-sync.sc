# The wait ends with the last connection, and a copy that arrives later holds it again.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
foreign node-ip-add 203.0.113.10
pass
connect c1 203.0.113.10:80/tcp to 10.1.0.5:80
endpoint web 10.1.0.5:80 notready
run 2s
expect backend 10.1.0.5:80 draining
reset c1
run 12s
expect ops none; rs 10.1.0.5:80 weight 0; backend 10.1.0.5:80 drained
# Scripts wait for these, as without sync.
expect drain none; outcome 10.1.0.5:80 empty
synced c2 203.0.113.10:80/tcp 10.1.0.5:80
run 2s
expect backend 10.1.0.5:80 draining
reset c2
run 12s
restart
run 2s
expect ops none; backend 10.1.0.5:80 drained
endpoint web 10.1.0.5:80 ready
pass
expect ops rs-raise 10.1.0.5:80; outcome none
endpoint web 10.1.0.5:80 notready
run 1s
remove endpoint web 10.1.0.5:80
run 1s
expect rs 10.1.0.5:80 none
