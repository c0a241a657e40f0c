# Node ports are restricted to the Node's first address. That holds before the Node exists, and after it was deleted.
no-fault a new process does not know the Nodes
option node-ports primary
foreign node-ip-add 198.51.100.1
foreign node-ip-add 203.0.113.1
service web/http 10.96.0.10:80/tcp node-port 30080
endpoint web/http 10.1.0.5:8080
run 1s
expect served count 1; first-line opens no node port
node n1 198.51.100.1
run 1s
expect served 198.51.100.1:30080/tcp; served count 2; problem none
remove node n1
run 1s
expect served 198.51.100.1:30080/tcp; served count 2; first-line was deleted
