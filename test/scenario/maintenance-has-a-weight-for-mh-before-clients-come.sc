# mh ignores a server that never had a weight. Once the key is served, that is the lesser evil.
option pair vrrp
option connection-sync on
option source manifests
service web 203.0.113.10:80/tcp scheduler mh
endpoint web 10.1.0.5:80 notready slice a weight 3
endpoint web 10.1.0.6:80
foreign node-ip-add 203.0.113.10
at rs-zero expect rs 10.1.0.5:80 weight 3; refused 203.0.113.10:80/tcp
at serve expect rs 10.1.0.5:80 weight 0
pass
expect messages 1 rs-zero; served 203.0.113.10:80/tcp; rs 10.1.0.5:80 weight 0
endpoint web 10.1.0.7:80 notready
pass
expect ops rs-add 10.1.0.7:80; rs 10.1.0.7:80 weight 0
run 2s
expect outcome none
