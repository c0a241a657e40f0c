sluice-probe(8)

# NAME

sluice-probe - tell by the exit code whether sluice serves, for the probes of a pod and for VRRP

# SYNOPSIS

*sluice probe ready*|*live*|*up*|*complete*|*fit*|*dns*|_ADDR:PORT_ [_OPTIONS_]

# DESCRIPTION

*live* succeeds while sluice keeps up with changes, as */livez* does. *ready* also needs that the kernel has had all Services since
this sluice started. Neither fails because a Service has a problem, or because the API server goes away later:
*sluice status --brief* tells that.

When a director starts, *ready*, *complete* and *systemctl start* also wait for first health checks: until each Service has a server in
service, or a result for all its servers. If none of them answers, that takes *health-check-timeout* for each 1,000
servers. *systemctl start* waits for 30 seconds at most.

*up* is like *ready*, but also succeeds while sluice watches and kube-proxy serves or avoids the node (*--serve*). _ADDR:PORT_ succeeds if a TCP
connection from this node is accepted within 4 seconds, and *dns* if a name server of _/etc/resolv.conf_ answers a query for
_kubernetes.default.svc.cluster.local_. NXDOMAIN counts as an answer; SERVFAIL and REFUSED do not.

*complete* succeeds if sluice has applied all its files at some time since the boot. It fails while there is no Service, while a file
is empty or unreadable, while a mistake holds back a Service, while a Service has no EndpointSlice for a port, or while its
address is refused, or the kernel or the journal fails for it.
A Service counts as held back even if its last good version serves, so VRRP prefers a director without the mistake.
A single wrong setting, or a Service that is defined twice, does not count.
Failed health checks do not count, but each script check needs one result, good or bad. After one success, it fails only if sluice does not answer, because the kernel keeps
what a later mistake hides. It cannot notice that one of several files is missing, or that a file was cut between two Services.
Give its VRRP script a weight: otherwise the same mistake on both directors leaves the addresses without a holder.

*fit* succeeds if a director with *--bind-mode=bgp* asks the router for the traffic of all its addresses. So it fails while the
director learns after a boot, and while any address has no working server. See *docs/reference/bgp.md*.

The command asks at sluice's own socket, so it works with any *--healthz-bind-address*, and without one. It prints nothing but the
reason of a failure, which the kubelet copies into an Event of the pod.

# OPTIONS

*-o*, *--output* *text*|*json*
	*json* also prints the _state_: *serving*, *not-serving* or *watching*; for an address or *dns*, *connected* or *failed*. A sluice that
	watches adds its _reason_, the state of its _ownership_, kube-proxy's _port_ in _proxy_ (whose _pid_ and _command_ are empty),
	and in _handOver_ the state of *sluice-cleanup*(8), or null if it
	has left nothing.

*--timeout* _TIME_
	Keep asking until the answer is yes, for at most this long, as after a start. Only the last failure is printed.
	In a terminal, *fit* also says what it waits for.

# EXIT STATUS

*0*: yes. *1*: no, or sluice does not answer. *2*: wrong usage.

# SEE ALSO

*sluice*(8), *sluice-run*(8), *sluice-status*(8)
