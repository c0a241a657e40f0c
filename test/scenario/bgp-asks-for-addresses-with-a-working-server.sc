no-fault an entry that another process adds with NAT changes the forwarding method
option pair bgp
option sched mh
option connection-sync on
service web 203.0.113.10:80/tcp forwarding route health-check tcp
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
service mail 203.0.113.11:25/tcp forwarding route health-check tcp
endpoint mail 10.1.0.7:25
endpoint mail 10.1.0.8:25 slice sorry backup
pass
expect fitness learning; address 203.0.113.10 bound guarded; problem none
run 1m
expect fitness fit 203.0.113.10 203.0.113.11

# The other directors may still reach the regular server.
check 10.1.0.7:25 of mail fails
check 10.1.0.5:80 of web fails
pass
expect rs 10.1.0.8:25 weight 1; fitness no-server 203.0.113.10
restart
pass
expect fitness no-server 203.0.113.10

# The last server stays in service, but this director may be cut off from sync too.
check 10.1.0.6:80 of web fails
pass
expect served 203.0.113.10:80/tcp; fitness no-server
check 10.1.0.5:80 of web passes
check 10.1.0.6:80 of web passes
check 10.1.0.7:25 of mail passes
run 34s
expect fitness learning
run 1s
expect fitness fit 203.0.113.10 203.0.113.11

# A drain is no fault of its link, so it learns nothing anew.
operator drain 10.1.0.5 10.1.0.6 force
pass
expect fitness no-server 203.0.113.11
operator undrain 10.1.0.5
operator undrain 10.1.0.6
pass
expect fitness fit 203.0.113.10 203.0.113.11

# Its lease ends long before its guard.
remove service mail
pass
expect address 203.0.113.11 bound guarded; fitness fit 203.0.113.10
