# The remote pod is dead, or keeps this node out. That is the same where all clients are masqueraded, but not for pods.
option second-try on
service web/http 10.96.0.10:80/tcp external 203.0.113.7
endpoint web/http 10.1.0.5:8080 on n2
endpoint web/http 10.1.0.6:8080 here
pass
probes lost 10.1.0.5:8080
report 203.0.113.7:80/tcp 10.1.0.5:8080 from node
run 1s
expect ops rs-zero 10.1.0.5:8080@203.0.113.7:80/tcp; reason 203.0.113.7:80/tcp BackendEjected; reason 10.96.0.10:80/tcp none
report 10.96.0.10:80/tcp 10.1.0.5:8080
report 10.96.0.10:80/tcp 10.1.0.6:8080 served
run 1ms
expect ops rs-zero 10.1.0.5:8080@10.96.0.10:80/tcp
probes accepted all
