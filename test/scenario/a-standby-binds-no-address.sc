# With --bind-mode=vrrp the table is ready on both directors, and a fail-over changes nothing in it.
option pair vrrp
service web 203.0.113.10:80/tcp forwarding route
endpoint web 203.0.113.21:80
endpoint web 203.0.113.22:80
pass
expect address 203.0.113.10 none; served 203.0.113.10:80/tcp; rs 203.0.113.21:80 weight 1
expect state 203.0.113.10:80/tcp standby; problem none; step default/web standby
expect log 1 times this director is now the standby for 203.0.113.10

foreign node-ip-add 203.0.113.10
pass
expect ops none; state 203.0.113.10:80/tcp serving; step default/web itself cannot be a client
expect log 1 times this director is now active for 203.0.113.10
connect a 203.0.113.10:80/tcp
close a

foreign node-ip-del 203.0.113.10
pass
expect ops none; address 203.0.113.10 none; state 203.0.113.10:80/tcp standby
expect log 1 times this director is now the standby for 203.0.113.10

# An edit is no change of role.
service shop 203.0.113.10:81/tcp
endpoint web 203.0.113.23:80
pass
expect log 0 times this director is now
