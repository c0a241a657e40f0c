# The rules for direct routing last while connections do: also if no backend gets new ones, and after the Service is gone.
option pair vrrp
foreign node-ip-add 203.0.113.10
service web 203.0.113.10:80/tcp forwarding route
endpoint web 203.0.113.21:80
pass
expect element one-way { 203.0.113.10 . tcp . 80 }
connect a 203.0.113.10:80/tcp

remove service web
pass
expect rs 203.0.113.21:80 weight 0; element one-way { 203.0.113.10 . tcp . 80 }

clock +2m
pass
expect element one-way { 203.0.113.10 . tcp . 80 } none
