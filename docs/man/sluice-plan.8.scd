sluice-plan(8)

# NAME

sluice-plan - show what sluice run would change in the kernel, and change nothing

# SYNOPSIS

*sluice plan* [_OPTIONS_]++
*sluice plan* *--kubeconfig* _FILE_ [_OPTIONS_]++
*sluice plan* *--manifests* _DIR_|_FILE_ [_OPTIONS_]

# DESCRIPTION

Compares the Services with the journal and this node's kernel, and shows the operations that *sluice run* would do now: first the
sysctls, then each operation in order with the connections that it affects, the health checks, totals if the list is long, and last
the number of connections that would be cut. That happens only if a real server is deleted that still has some. Closed connections,
which IPVS counts for two minutes, are left out for the first 32 such servers if conntrack shows them.
The number does not include what a drain's limit cuts afterwards, even with a limit of 0s.

Changes nothing, loads no module, and does not need a running sluice. Needs root to read IPVS. If IPVS is not loaded, the command says
so and compares with an empty table.

Without *--manifests*, *--kubeconfig*, *--master* or *--config*, the command uses the options of the sluice that runs here, and names
them on standard error. Options that you give replace those of the same name, and warnings about options do not fail *--strict*.
In a pod, any option of *sluice-run*(8) except *--run-dir* turns this off, and the command reads the cluster with the pod's
ServiceAccount.

The command also names the mistakes in manifests; *docs/reference/problems.md* lists them. The plan is for a first start: a sluice that is already
running keeps the last good version of what cannot be read, until the file is fixed.

A backend that leaves its Service is shown as *drain backend* only. Its later deletion is not shown.

# OPTIONS

The command accepts all options of *sluice-run*(8), so you can give it the daemon's whole command line. They mean the same, with
these exceptions:

- With an API server, the command fails if reading the objects takes more than half a minute.
- It sends no probes, so it plans to put ejected backends back.
- It makes no health checks. A checked backend that is out of service stays so, and a new one is listed as if it had passed.
- After a change of *--bind-mode*, each address is shown as *addr-add*.

It also has these options:

*--brief*
	With *-o json*: leave out *operations* and *wanted*, which are many megabytes in a large cluster.

*--strict*
	Exit with status 1 after any error or warning, and if there is no Service: for CI. Advice does not count. With this option, root is not needed. Without root,
	only the Services are checked, and no operations are shown.

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

# OPERATIONS

JSON and the log name them as follows. They are done in this order:

*guard*
	The packet filter refuses connections to a service address, except to Services.

*filter*
	The packet filter changes which clients may use a Service, or which are masqueraded.

*addr-add*
	The address becomes local.

*vs-add*, *vs-set*
	A virtual server is added, or gets another scheduler or affinity.

*rs-add*, *rs-raise*
	A real server is added, or is changed in place: it gets new connections again, another weight or another way of forwarding.

*serve*, *unserve*
	The packet filter accepts or refuses new connections to a Service.

*rs-zero*, *rs-del*
	A real server gets weight 0, or is deleted.

*vs-del*, *addr-del*, *unfilter*, *unguard*
	The virtual server, the address and their packet filter elements are removed.

# JSON

*operations*: list of {operation, address, virtualServer, realServer, service, connections}, in order. virtualServer and realServer are
null if the operation has none. rs-add, rs-raise and rs-zero also have weight, and forwarding as in *sluice-status*(8); vs-add and vs-set have scheduler and
persistenceTimeoutSeconds, and onePacket if it is true. filter and unfilter have filter: {kind, added, sourceRange, pod, text}, where kind names the set.++
*sysctls*: list of {key, found, wanted}. found is "" if the module is not loaded yet; its default may then be right already.++
*connections*: open connections of the real servers in these operations.++
*connectionsCut*: how many of them would be cut.++
*problems*: list of {object, reason, text, severity, advice}, as in *sluice-status*(8). severity is "error", "warning" or "advice".++
*wanted*: {virtualServers, boundAddresses, servedKeys, healthChecks}: the state that the Services need. virtualServers is a list as in
*sluice-status*(8), with address, port and weight of the realServers. servedKeys are the keys that accept new connections, such as
"10.96.0.10:80/tcp". healthChecks is a list of {service, check, intervalSeconds, timeoutSeconds, retrySeconds, fall, rise,
status, text, host, first, made}; made is false if *--health-checks* turns it off.++
*complete*: false if some objects could not be read.

# EXIT STATUS

*0*: the plan is complete. *1*: it is not, because some objects could not be read or the command failed; or there is no Service, and
the directory has files that end in neither .yaml, .yml nor .json; or a file names an unknown scheduler, or the kernel does not have that of
*--ipvs-scheduler*; or *--strict* is given, and there is an error or a warning. *2*: wrong usage.

# SEE ALSO

*sluice*(8), *sluice-run*(8)
