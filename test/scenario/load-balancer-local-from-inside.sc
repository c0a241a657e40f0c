# With the policy Local and no endpoint here, pods reach those of other nodes, and clients outside are dropped.
service web/http 10.96.0.10:80/tcp balancer 203.0.113.200 policy Local
endpoint web/http 10.1.0.5:8080
pass
expect unreachable 203.0.113.200:80/tcp; reason 203.0.113.200:80/tcp NoLocalEndpoint; problem none
expect way 203.0.113.200:80 from 192.0.2.7 dropped Local; way 10.96.0.10:80 from 192.0.2.7 served
connect far 203.0.113.200:80/tcp to 10.1.0.5:8080 from pod
restart
pass
expect messages 0
foreign flush-filter
run 1s
expect unreachable 203.0.113.200:80/tcp; conn far open

# No client outside gets a backend on another node, not even between two operations.
endpoint web/http 10.1.0.6:8080 here
at rs-zero expect unreachable 203.0.113.200:80/tcp
run 1s
expect rs 10.1.0.5:8080 weight 0 on 203.0.113.200:80/tcp; conn far open
connect near 203.0.113.200:80/tcp to 10.1.0.6:8080
remove endpoint web/http 10.1.0.6:8080
at rs-raise expect unreachable 203.0.113.200:80/tcp
run 1s
expect rs 10.1.0.5:8080 weight 1 on 203.0.113.200:80/tcp; conn near open

# If nobody can be served, nobody waits in vain.
operator drain 10.1.0.5 force
run 1s
expect refused 203.0.113.200:80/tcp
operator undrain 10.1.0.5
run 1s
expect unreachable 203.0.113.200:80/tcp
reset far
remove service web
run 1s
expect served 203.0.113.200:80/tcp no; conn near open
reset near
