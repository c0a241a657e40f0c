# All checks fail, so the standby's own link may be at fault.
option pair vrrp
option connection-sync on
option drain-sessions keep
option source manifests
service web 203.0.113.10:80/tcp affinity 600s health-check tcp if-all-fail refuse failed-drain-limit 30s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
foreign node-ip-add 203.0.113.10
pass
connect c1 203.0.113.10:80/tcp to 10.1.0.5:80 from alice
foreign node-ip-del 203.0.113.10
pass
check 10.1.0.5:80 of web fails
check 10.1.0.6:80 of web fails
run 2m
foreign node-ip-add 203.0.113.10
run 29s
expect conn c1 open
run 2s
expect rs 10.1.0.5:80 none; cut c1
check 10.1.0.5:80 of web passes
check 10.1.0.6:80 of web passes
pass
