# With sync, this director may be the standby, and its own link at fault.
option pair vrrp
option connection-sync on
service web FWM:7 health-check tcp
endpoint web 10.1.0.5:0
endpoint web 10.1.0.6:0
pass
connect copy FWM:7 to 10.1.0.5:0
check 10.1.0.5:0 of web fails
run 2m
expect conn copy open
check 10.1.0.5:0 of web passes
run 10s
expect rs 10.1.0.5:0 weight 1
