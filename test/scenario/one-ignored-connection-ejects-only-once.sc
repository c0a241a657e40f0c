# A firewall forgets one connection, and a policy blocks the probes. That may be the problem of this client alone.
no-fault it lasts long
option second-try on
option keep-idle on
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080 on n2
service shop/http 10.96.0.11:80/tcp affinity 600s
endpoint shop/http 10.1.0.5:8080 on n2
pass
connect stale 10.96.0.10:80/tcp
connect cart 10.96.0.11:80/tcp
endpoint web/http 10.1.0.6:8080 on n3
endpoint shop/http 10.1.0.6:8080 on n3
pass
trouble stale lost
trouble cart lost
probes lost all
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 3s
expect ops rs-zero 10.1.0.5:8080@10.96.0.10:80/tcp
run 3s
expect ops rs-raise 10.1.0.5:8080@10.96.0.10:80/tcp
# The client repeats its request, and is served elsewhere.
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
run 20s
report 10.96.0.10:80/tcp 10.1.0.5:8080 data
run 60s
expect ops none; conn stale open; conn cart open; problem backends fails
report 10.96.0.10:80/tcp 10.1.0.5:8080 served from 10.1.9.1
run 1s
expect ops none; problem none
