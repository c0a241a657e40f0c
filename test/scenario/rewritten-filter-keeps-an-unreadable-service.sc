# A start rewrites the filter while a Service is unreadable. Its node port and its source ranges stay as they were.
foreign node-ip-add 198.51.100.1
service web/http 10.96.0.10:80/tcp node-port 30080 balancer 203.0.113.200 from 198.51.100.0/24
endpoint web/http 10.1.0.5:8080
pass
restart
unread service web
foreign damage-filter
run 3s
expect address 198.51.100.1 unbound unguarded; served 198.51.100.1:30080/tcp
expect served 203.0.113.200:80/tcp; element load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 198.51.100.0/24 }
read service web
