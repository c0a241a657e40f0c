sluice-why(8)

# NAME

sluice-why - follow a client's connection to a Service, and say where it ends and what to do

# SYNOPSIS

*sluice why* [_OPTIONS_] _ADDR_[*:*_PORT_][*/*_PROTOCOL_]++
*sluice why* [_OPTIONS_] [_NAMESPACE_/]_NAME_

# DESCRIPTION

Says what happens on this node to a new connection to an address, or to each address of a Service. Only reads, and sends no packet.
The steps are those of a packet:

*address*
	whether this node has the address

*source ranges*
	whether the Service allows the client, if it has *loadBalancerSourceRanges*

*packet filter*
	whether sluice's own filter accepts, refuses or drops new connections

*virtual server*, *backends*
	the scheduler, and the backends that get new connections

*hash*
	with the scheduler *sh*: that other nodes may choose differently

*out of service* (in JSON: ejected)
	the ejected backends, each with its state and cause as in *sluice-status*(8)

*other states*
	the same for backends with another state, such as drained ones and backups

*source address*
	whether the backend sees the client's own address

*health checks*
	the same for those that fail them

*warning*
	a backend on another machine has failed its last check, but is still in service

Then come the end of the way, its reason, and what to do. *served*: the connection goes to a backend. *refused*: the client gets an
error at once. *dropped*: this node ignores it, or a firewall or setting of the node stops it or its reply. *fails* (in JSON: unanswered): it gets through, but no backend
accepts it. *unserved*: sluice does nothing with it; if no Service has the address, only JSON has this word. For the address of a backend,
the command names one of its Services, and shows its state there.

Below are the problems of *sluice-status*(8) that may concern it, such as an API server that is away. Then come rules of other programs that redirect or drop connections to this address, and the problems that *sluice-doctor*(8) finds on
this node. Its warnings about packet filters and connection tracking follow: a firewall with the policy drop may accept only some
clients. With *--from*, rules for clients' addresses are followed too.

# OPTIONS

*--from* _CLIENT_
	IP address of the client: a pod, this node, or another machine. Without it, the answer is for any client.

*-n*, *--namespace* _NAMESPACE_
	Namespace of the Service. It is needed only if several namespaces have this _NAME_.

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

# JSON

*ways*: list of {to, service, portName, steps, end, why, advice, remoteBackends}; steps is a list of {at, text}. remoteBackends are those in
service whose replies this node forwards, 1,000 at most. keepsSource is present, and true, if the client is certainly not masqueraded.++
*problems*: list of {object, reason, text, severity, advice}, as in *sluice-status*(8).++
*node*: problems and warnings of this node: list of {level, subject, found, advice}.++
*version*.

New versions may add fields, but do not remove any.

# EXIT STATUS

*0*
	Connections reach a backend, and no problem of the node is known; there may be warnings, as for a nat rule without effect.

*1*
	A connection ends before that, the node has a problem, or sluice does not answer.

*2*
	The command line is wrong.

# EXAMPLES

	sluice why 203.0.113.10:443 --from 198.51.100.7++
	sluice why shop/checkout

# SEE ALSO

*sluice*(8), *sluice-status*(8), *sluice-doctor*(8)
