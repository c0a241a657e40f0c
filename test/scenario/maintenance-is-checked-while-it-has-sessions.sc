# They may arrive after a boot. Without a check, their clients would stay at a stopped server.
option pair vrrp
option connection-sync on
option source manifests
option drain-sessions keep
service web 203.0.113.10:80/tcp affinity 600s health-check tcp
endpoint web 10.1.0.5:80 notready
endpoint web 10.1.0.6:80
foreign node-ip-add 203.0.113.10
run 2s
expect checked 10.1.0.5:80 no
session alice 203.0.113.10:80/tcp 10.1.0.5:80
run 2s
expect checked 10.1.0.5:80 yes
check 10.1.0.5:80 of web fails
run 5s
expect rs 10.1.0.5:80 weight 0; backend 10.1.0.5:80 drained
connect c1 203.0.113.10:80/tcp to 10.1.0.6:80 from alice
