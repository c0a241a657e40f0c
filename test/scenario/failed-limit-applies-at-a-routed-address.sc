# The address is on no device, so the director counts as a standby. But a local route brings it clients.
option pair vrrp
service web 203.0.113.10:80/tcp health-check tcp failed-drain-limit 30s
endpoint web 10.1.0.5:80
endpoint web 10.1.0.6:80
pass
counters 10.1.0.5:80 active 3 inactive 0
check 10.1.0.5:80 of web fails
run 32s
expect rs 10.1.0.5:80 none; cut 10.1.0.5:80
check 10.1.0.5:80 of web passes
pass
