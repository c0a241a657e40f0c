# The kernel forgets a connection that is idle for 900 s; the one test of the backend counts as a packet. The drain ends, the outcome says
# why, and the client hears it.
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
endpoint web/http 10.1.0.6:8080
pass
connect c1 10.96.0.10:80/tcp to 10.1.0.5:8080
run 5s
remove endpoint web/http 10.1.0.5:8080
run 900s
expect rs 10.1.0.5:8080 weight 0; segments 2
run 4s
expect ops rs-del 10.1.0.5:8080; outcome 10.1.0.5:8080 idle-expired; conn c1 forgotten; notified c1 client
