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

Changes nothing, loads no module, and does not need a running sluice. Needs root to read IPVS. If IPVS is not loaded, the command says
so and compares with an empty table.

Without *--manifests*, *--kubeconfig*, *--master* or *--config*, the command uses the options of the sluice that runs here, and names
them on standard error. Options that you give replace those of the same name, and warnings about options do not fail *--strict*.
In a pod, the ServiceAccount is a source too, so there
it uses the daemon's options only if you give none of *sluice-run*(8) but *--run-dir*.

The command is also a check of manifests before they are used. It names objects that cannot be read, unknown fields, Services without
an EndpointSlice, EndpointSlices without a Service, and ports that no EndpointSlice has. It warns of settings that have no effect.
The plan is for a new start: a sluice that runs
already keeps the earlier version of what cannot be read, until the file is fixed.

A backend that leaves its Service is shown as *drain backend* only. It is deleted later, when the kernel counts no connection on it.

# OPTIONS

The command accepts all options of *sluice-run*(8), so you can give it the daemon's whole command line. These options affect the plan
and mean the same as for the daemon, whose man page describes them in full:

*--manifests* _DIR_|_FILE_
	Read one _FILE_ of any name, or all files below _DIR_ that end in .yaml, .yml or .json. A _FILE_ with another ending may hold
	YAML or JSON. It cannot be a pipe.

*--kubeconfig* _FILE_
	Read Services, EndpointSlices and Nodes from the API server in _FILE_'s current context. The command fails if that takes more than
	half a minute.

*--master* _URL_
	URL of the API server; overrides the kubeconfig.

*--api-server-direct* _HOST_[:_PORT_]_,..._
	Connect to one of these API servers, past the load balancer that the URL names. If one fails, the next is tried. The
	certificate must still have the URL's name, and the port is the URL's by default.

*--api-server-service* _NAMESPACE_/_NAME_
	This Service is that load balancer: serve it at the API server's address, which no other Service may use with that port.
	Needs *--api-server-direct*, so that stale endpoints cannot lock sluice out.

*--kube-api-content-type* _TYPE_
	Format of the API server's answers: *application/vnd.kubernetes.protobuf* (default) or *application/json*.

*--mass-removal-brake* *on*|*off*
	If more than half of the known objects of a kind, and at least 20, are missing from a new list of the API server, keep them for a minute and ask again
	(default *on*).

*--run-dir* _DIR_
	Directory with the journal (default _/run/sluice_).

*--hostname-override* _NAME_
	Name of this node. The default is the host's name.

*--ipvs-scheduler* _NAME_
	Scheduler for Services without the annotation *sluice/scheduler* (default *rr*).

*--ipvs-device* _NAME_
	Dummy device for the service addresses (default *kube-ipvs0*).

*--connection-tracking* *on*|*off*
	*off*: need no connection tracking, so no client is masqueraded.

*--bind-mode* *address*|*route*|*vrrp*
	How service addresses become local: as addresses of that device (default *address*), or by one route each. An address that is bound
	the other way now is shown as *addr-add*. With *vrrp*, no address is bound.

*--bind-load-balancers*
	In a cluster, make load balancer addresses local too. This is the default if *--proxy-mode* or the file of *--config* says *ipvs*.

*--service-cidr* _CIDR,..._
	Ranges of the cluster IPs. With *--bind-mode=route* one route makes a whole range local.

*--ipvs-exclude-cidrs* _CIDR,..._
	Virtual servers and addresses in these ranges are another program's, unless a Service needs them.

*--cluster-cidr* _CIDR,..._
	Address ranges of the pods. A pod that uses a Service keeps its address. Other clients of a cluster IP are masqueraded, so that the
	answers come back through this node. If no range of a family is known, from here or another *--detect-local-mode*, only the node
	itself is masqueraded in that family.

*--detect-local-mode* *ClusterCIDR*|*NodeCIDR*|*BridgeInterface*|*InterfaceNamePrefix*
	How to recognise pods: by *--cluster-cidr* (the default), by the pod ranges of this node's Node object, or by the device that their
	packets come from.

*--pod-bridge-interface* _NAME_
	That device, for *BridgeInterface*.

*--pod-interface-name-prefix* _TEXT_
	How the names of those devices begin, for *InterfaceNamePrefix*.

*--masquerade-all*
	Masquerade pods too when they use a cluster IP.

*--iptables-masquerade-bit* _N_
	Bit of the packet mark that requests masquerading (default *14*). Other programs must not use it. sluice changes no other bit.

*--nodeport-addresses* _CIDR,..._
	Serve node ports only on this node's addresses in these ranges. The word *primary* means the first address of each family in
	its Node object, and none before that exists. The default is all addresses, but see *--proxy-mode*.
	Loopback addresses never serve node ports: sluice advises against the word *localhost* and their ranges.

*--service-node-port-range* _A_-_B_
	Has no effect: sluice serves any node port.

*--allowed-external-ips* _CIDR,..._
	Serve external IPs only in these ranges. By default all are served, except addresses of pods (*--cluster-cidr*).

*--feature-gates* _GATE_=_BOOL_,...
	With *AllowServiceExternalIPs=false* no external IP is served. kube-proxy's other gates are ignored, and a warning names them.

*--skip-addresses* _CIDR,..._
	Do not serve service addresses in these ranges, because another program on this node does.

*--drain-protocols* _LIST_
	Drain backends of these protocols: *tcp* (always), *sctp* and *udp* (default *tcp*).

*--drain-limit* _TIME_|*none*
	Delete a draining backend after this time, even if it still has connections (default *none*).

*--service-drain-limit* _TIME_|*none*
	The same after a Service or one of its ports was deleted (default *60s*; in a cluster, *none* for cluster IPs and node ports).

*--dead-drain-limit* _TIME_|*none*
	Delete a draining backend that has not answered any client for this long (default *30s*).

*--drain-sessions* *move*|*keep*
	Whether clients with session affinity stay at a draining backend (default *move*).

*--hook-port* _N_
	The port for preStop hooks of pods (default *10261*).

*--second-try* *on*|*off*
	Whether the daemon gives connections a second try. The command sends no probes, so it plans to put ejected backends back.

*--notify-clients* *on*|*off*
	Has no effect on a plan.

*--health-checks* *auto*|*on*|*off*
	Whether the daemon makes health checks. The command makes none itself: a checked backend that is out of service stays so.
	New backends are listed as if they had passed, even with *sluice/health-check-first*.

*--if-all-fail* *keep*|*refuse*
	What the daemon does if all backends of a virtual server fail their health checks.

*--address-linger* _TIME_
	How long an address keeps refusing connections after its last Service is gone (default *10s*).

*--config* _FILE_
	Read a _KubeProxyConfiguration_ (kubeproxy.config.k8s.io/v1alpha1).

*--prefer-flags*
	Let flags override the file of *--config*. By default the file overrides them, as in kube-proxy.

*--proxy-mode* *ipvs*|*iptables*|*nftables*
	The mode that kube-proxy had; sluice always uses IPVS. If you give *ipvs*, *--bind-load-balancers* is on by default.
	With *nftables*, *--nodeport-addresses* is *primary* by default, and
	_masqueradeAll_ and _masqueradeBit_ come from the section _nftables_ of the file instead of _iptables_.

*--brief*
	With *-o json*: leave out *operations* and *wanted*, which are many megabytes in a large cluster.

*--strict*
	Exit with status 1 after any error or warning, and if there is no Service: for CI. Advice does not count. With this option, root is not needed. Without root,
	only the Services are checked, and no operations are shown.

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

*-h*, *--help*
	Show a summary.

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
persistenceTimeoutSeconds. filter and unfilter have filter: {kind, added, sourceRange, pod, text}, where kind names the set.++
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
