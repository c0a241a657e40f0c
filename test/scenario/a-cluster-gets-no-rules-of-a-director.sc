# The rules that let direct routing pass a firewall are for directors alone.
service web 10.96.0.10:80/tcp forwarding route
endpoint web 10.1.0.5:80
pass
expect served 10.96.0.10:80/tcp; element one-way { 10.96.0.10 . tcp . 80 } none
