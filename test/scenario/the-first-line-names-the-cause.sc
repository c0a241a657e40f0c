# In each of these broken worlds, the first line of `sluice status` names the cause, and the second one says what to do.
no-fault most of it is about faults already
service web/http 10.96.0.10:80/tcp
endpoint web/http 10.1.0.5:8080
run 2s
expect first-line no problem is known

# 1. an endpoint is not ready, 2. it is gone, 3. so is the EndpointSlice
endpoint web/http 10.1.0.5:8080 notready
pass
expect first-line default/web: it has 1 endpoint, and it is not ready: connections to port 80/tcp are refused; advice why are the pods not ready? kubectl -n default get endpointslices
remove slice web-http-8080-2
pass
expect first-line default/web: it has no EndpointSlice; advice kubectl -n default describe service web

# 4. the port has another name
endpoint web/other 10.1.0.5:8080
pass
expect first-line default/web: its EndpointSlices have no port named "http", only "other"; advice a port of the EndpointSlice needs the name of the Service's port
remove slice web-other-8080-2
endpoint web/http 10.1.0.5:8080
run 2s
expect first-line no problem is known

# 5. an operator drained the last backend
operator drain 10.1.0.5 force
pass
expect first-line default/web: all backends of 10.96.0.10:80/tcp are drained by an operator; advice `sluice undrain 10.1.0.5`
operator undrain 10.1.0.5

# 6. all health checks fail
service web/http 10.96.0.10:80/tcp health-check tcp
pass
check 10.1.0.5:8080 of web fails
pass
expect first-line default/web: all backends of 10.96.0.10:80/tcp fail their health checks; advice repair the backends
check 10.1.0.5:8080 of web passes
pass
expect first-line no problem is known

# 7. a full table, 8. a missing scheduler, 9. an address that cannot be bound, 10. a packet filter that cannot be changed
service api/http 10.96.0.11:80/tcp
endpoint api/http 10.1.0.6:8080
fail vs-add ENOMEM 100000
run 1m
expect first-line default/api: vs-add vs=10.96.0.11:80/tcp; first-line Cannot allocate memory; advice `sluice doctor`
heal
run 31s
fail vs-set ENOENT 100000
service web/http 10.96.0.10:80/tcp scheduler sh
run 5s
expect problem this kernel has no scheduler sh
heal
fail vs-add ENOENT 100000
service odd/http 10.96.0.19:80/tcp scheduler wrrr
endpoint odd/http 10.1.0.19:8080
run 5s
expect first-line default/odd: 10.96.0.19:80/tcp: this kernel has no scheduler wrrr: connections are refused; advice annotation sluice/scheduler
heal
service odd/http 10.96.0.19:80/tcp scheduler rr
pass
expect served 10.96.0.19:80/tcp
run 31s
service new/http 10.96.0.12:80/tcp
endpoint new/http 10.1.0.7:8080
fail addr-add EPERM 100000
run 5s
expect first-line 10.96.0.12; problem permitted
heal
run 31s
fail serve EPERM 100000
service late/http 10.96.0.13:80/tcp
endpoint late/http 10.1.0.8:8080
run 5s
expect first-line default/late: serve vs=10.96.0.13:80/tcp; first-line Operation not permitted
heal
run 31s
expect first-line no problem is known

# 11. two Services with one address, 12. an address that belongs to another program; advice ipvsadm -D -t 10.96.0.14:80
service younger/http 10.96.0.10:80/tcp
pass
expect first-line default/younger: 10.96.0.10:80/tcp also belongs to default/web; advice another address or port
remove service younger
foreign vs-add 10.96.0.14:80/tcp rr
service mine/http 10.96.0.14:80/tcp
endpoint mine/http 10.1.0.9:8080
theirs 10.96.0.14:80/tcp
run 2s
expect first-line default/mine: virtual server 10.96.0.14:80/tcp belongs to another program
remove service mine
run 2s

# 13. no IPv6 on the node
foreign ipv6-off
service six/http [fd00::10]:80/tcp
run 2s
expect first-line default/six: address fd00::10 is not served: IPv6 is disabled on this node
expect way default/six unserved disabled
remove service six

# 14. a Service cannot be read, 15. nothing has been read yet
unread service web
restart
run 2s
expect first-line default/web: the Service or one of its EndpointSlices cannot be read
read service web
run 2s
expect first-line no problem is known
sync later
restart
expect first-line the Services are still being read
sync
run 2s

# 16. another node has the address, 17. no client is allowed
node n1
node n2 198.51.100.2
service far/http 10.96.0.16:80/tcp external 198.51.100.2
endpoint far/http 10.1.0.11:8080
run 2s
expect first-line default/far: address 198.51.100.2 is not served: it is the address of node n2
remove service far
service closed/http 10.96.0.17:80/tcp balancer 203.0.113.17 from 0.0.0.0/32
endpoint closed/http 10.1.0.11:8080
run 2s
expect first-line default/closed: no client can connect to 203.0.113.17: loadBalancerSourceRanges has no valid range for IPv4
remove service closed
run 2m
expect way default/closed unserved deleted

# 18. the disk of the run directory is full
journal full
service disk/http 10.96.0.18:80/tcp
endpoint disk/http 10.1.0.12:8080
run 2s
expect first-line default/disk: 10.96.0.18:80/tcp waits until the journal can be written; problem large; advice free space in the run directory
journal writable
run 31s
expect first-line no problem is known

# 19. the kernel's lists cannot be read
interrupt 100000
run 31s
expect first-line the list was interrupted each time
heal
run 31s

# Only other nodes have an endpoint: load balancers use those, so nothing is wrong here.
service far/http 10.96.0.15:80/tcp balancer 203.0.113.15 policy Local
endpoint far/http 10.1.0.10:8080
pass
expect first-line no problem is known; way 203.0.113.15:80 from 192.0.2.7 dropped externalTrafficPolicy

# 20. the cluster knows this node by another name
restart
sync
run 2s
node n2
pass
expect first-line node: no Node is named n1; first-line --hostname-override
