# A start with --bind-mode=vrrp removes what sluice has bound, and here no VRRP daemon puts it back.
no-fault the removal of an address cuts the connections to it
service web 203.0.113.10:80/tcp
endpoint web 10.1.0.5:80
service shop 203.0.113.11:80/tcp
endpoint shop 10.1.0.6:80
pass
expect problem none

option pair vrrp
restart
pass
expect address 203.0.113.10 none; problem removed the address 203.0.113.10 because of --bind-mode=vrrp
expect problem removed the address 203.0.113.11

foreign node-ip-add 203.0.113.11
pass
expect problem removed the address 203.0.113.10

remove service web
remove slice web--80-2
pass
expect problem none

# Another program has had the address, so from now on this is a standby.
foreign node-ip-del 203.0.113.11
pass
expect state 203.0.113.11:80/tcp standby; problem none
