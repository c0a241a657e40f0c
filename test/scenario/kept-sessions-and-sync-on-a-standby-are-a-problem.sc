# Synced connections count only for a backend that exists, so it stays. A stale session may then lead there.
option pair vrrp
option connection-sync on
option drain-sessions keep
foreign node-ip-add 203.0.113.102
foreign node-ip-add 203.0.113.10
foreign node-ip-hide 203.0.113.10
service web 203.0.113.10:80/tcp forwarding route affinity 600s
endpoint web 203.0.113.101:80
endpoint web 203.0.113.102:80
pass
expect rs 203.0.113.101:80 weight 0; problem Leave out --connection-sync
service web 203.0.113.10:80/tcp affinity 0s
pass
expect problem none
