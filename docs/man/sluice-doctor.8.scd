sluice-doctor(8)

# NAME

sluice-doctor - find what prevents connections to Services on this node

# SYNOPSIS

*sluice doctor* [_OPTIONS_]

# DESCRIPTION

Checks this node for everything that can keep sluice from working, cut connections to Services, or make the kernel's counters
wrong, and says how to fix it. Changes nothing, loads no module, and does not need a running sluice. Needs root to read packet
filters.

Each line begins with its level:

*ok*
	nothing to do

*note*
	worth knowing

*warning*
	sluice works, or may work, with the limit that the line describes

*problem*
	Services do not work until this is fixed

# OPTIONS

*--ipvs-scheduler* _NAME_
	The scheduler that *sluice run* uses (default *rr*).

*--ipvs-device* _NAME_
	Dummy device for the service addresses. The default is the one of the last run, or *kube-ipvs0*.

*--connection-tracking* *on*|*off*
	As for *sluice run* (default *on*). *off*: also name the tables of other programs that switch connection tracking on.

*--bind-mode* *address*|*route*|*vrrp*
	As for *sluice run*; not needed while sluice runs. With *vrrp*, ARP is not checked.

*-o*, *--output* _FORMAT_
	*table*, or *json* for scripts.

# CHECKS

*sluice*
	Whether it runs and answers.

*other nodes*
	Whether the running sluice can ask all other nodes, as the hooks of pods need it (*docs/rollouts.md*). This takes up to 3 seconds.
	A firewall or Calico host policy that blocks a node's port 10256 therefore shows on the other nodes, not on that one.

*kernel, privileges, modules*
	The version; CAP_NET_ADMIN, outside any user namespace; whether each module that sluice needs is loaded, built in, or can be
	loaded; ip_vs_ftp, if a Service has port 21. If the module
	nft_chain_nat is loaded, the kernel is judged by a trial of its nat chains, so that backports count.

*second try*
	Whether the kernel has nft_limit, nft_log and nfnetlink_log, and, if they are loaded, accepts rules that use them
	and has CONFIG_NETFILTER_NETLINK_GLUE_CT.

*sysctls*
	Those that *sluice run* sets. If one is different while sluice runs, another program keeps changing it.

*IPVS modes*
	Settings that make the kernel drop connections when memory is short (drop_entry, drop_packet, secure_tcp), serve nothing because
	it is a backup (backup_only), or stop updating its totals (run_estimation).

*virtual servers*
	Those that the running sluice did not create and no Service needs, for example from an earlier proxy, with the commands that
	remove them. One with a firewall mark is a problem if a rule gives that mark to a Service's packets, and a warning if a rule
	may, or none is found. One with port 0 is a warning at a Service's address.

*tables*
	How long the chains in the IPVS connection table are; how full it is (conn_max, Linux 7.2 and later), and how full conntrack is.

*bridge*
	Whether netfilter sees packets between pods on the same Linux bridge. If it does not, a pod's connection to a Service hangs when
	its backend is on the same bridge. *sluice run* warns about this too, and about the IPVS modes.

*bridge port*
	Ports without hairpin mode, on a bridge that is not promiscuous. A pod there cannot reach itself through a Service.

*kube-proxy*
	Whether it answers at its ports (K3s includes kube-proxy), or another program uses port 10256, and whether its packet filter rules are
	left although it does not run.

*KUBE-MARK-MASQ*
	Whether a file in _/etc/cni/net.d_ names this chain, which nothing makes once kube-proxy is gone.

*nat rules*
	Each DNAT or REDIRECT rule of another program that names a service address, and has no effect because sluice's own nat chain
	comes first. A rule for any address is a warning. Also the first rule that takes connections to a Service before IPVS sees them.

*a director before the move*
	While another program serves IPVS outside a cluster: all that will change with sluice, as listed in *docs/directors.md*.
	A masquerade rule does not count if it needs a mark, or is only for the servers' own network or this machine's containers.

*ip rule*
	A rule of policy routing by device or source that IPVS would need to reach a backend, or that precedes the table _local_.
	Rules by mark are not checked.

*IPsec*
	A policy in tunnel mode that refuses replies to the node's own connections. Those with a mark or a device are not checked.

*early_demux*
	Whether another program has switched it on again while sluice runs.

*notrack*
	The first rule that excludes a Service's address from conntrack, as node-local DNS does.

*route_localnet*
	Whether other hosts can reach programs that listen on 127.0.0.1. kube-proxy enables this for node ports at that address,
	which sluice does not serve.

*NetworkPolicy*
	Beside Calico or kube-router: the Services for which IPVS bypasses a policy. Without a running sluice, *sluice plan* names them.

*packet filters*
	Each base chain, of nf_tables or *iptables-legacy*, that blocks a Service or drops everything it does not accept.
	See below.

*flowtables*
	Each rule of nf_tables that can add a connection through a Service to a flowtable, where it bypasses IPVS and stalls.
	It is a warning if the rule has more conditions than protocol and state, otherwise a problem. Those of firewalld, kindnet
	and Calico are problems, and the advice names the program's switch. The flowtable's devices are not looked at.
	A rule with _ct direction original_ offloads only other connections.

*ct state invalid*
	The first rule that drops forwarded packets in this state, and the number of such rules, unless
	_nf_conntrack_tcp_be_liberal_ is set.

*IPv6*
	Whether the node forwards IPv6; if not, replies of backends are dropped. sluice does not enable it, because the node may then lose
	routes that it has from router advertisements. It is a problem if the running sluice has IPv6 backends on other hosts or in pods.

*ARP, network managers, local ports*
	Whether the node answers ARP requests for service addresses on all its networks; whether NetworkManager or systemd-networkd may
	remove addresses from the device; whether the node's own connections can use a node port (30000-32767).

# OTHER PACKET FILTERS

A packet has to pass every chain at its hook: another table can drop what sluice's own table accepts. Packets to a Service pass these
hooks:

*input*
	as a request to the service address

*output*
	as the same request on its way to the pod, even if it came from the network

*forward*
	as the pod's reply, which _ct state established,related accept_ lets pass; not checked if all backends answer directly

So a network policy has to judge requests to Services at *input* or *output*, as Calico and kube-router do.

The node is judged as it will be without kube-proxy: what its chains accept does not count, and before a take-over
its rules say which Services and backends there are. If replies pass only because of
KUBE-FORWARD, that is a warning.

At the hooks *prerouting* and *input*, the doctor follows a new connection to each Service through the rules, in their order. It understands
the destination address, the protocol, the destination port and the conntrack state, the last three also in small sets and maps. A rule
with any other condition, such as a client's address, a device or a mark, may or may not match.

A chain is a *problem* if it drops the connection either way, or if it accepts nothing. The advice is a command that opens the first such
Service, for *ufw*, *firewalld*, *iptables* or *nft*; with the last two, it lasts only until the firewall is loaded again. In a cluster,
accept the whole range of service addresses instead. Connections of the node itself and node ports (30000-32767) do not count.

A steered load balancer address is not local. For it, the doctor also understands _addrtype --dst-type_ and _fib daddr type_, unless they name
a device. A rule that drops its connections for that reason is a *problem*, or a *warning* if that depends on other conditions.
Before a take-over, it is a *note*: only *sluice-plan*(8) knows which addresses will be steered.

Any other chain that drops what it does not accept is a *warning*, unless it certainly accepts all Services. A running sluice follows
connections at the hook *output* too: to 20,000 backends, and beyond them to one of each virtual server. Rules of *iptables-legacy* are identified by number, because they have
no handles.

# EXIT STATUS

*0*  no problem; there may be warnings++
*1*  there is a problem++
*2*  wrong usage

# JSON

*problems*, *warnings*: their numbers.++
*checks*: list of {level, subject, found, advice}; advice is null if there is nothing to do. The sentences may change.
Checks that a move from kube-proxy depends on also have a stable _id_: *ProxyRuns*, *ProxyRules*, *PortmapNeedsChain*, *CalicoDevice*,
*CalicoRules*, *CalicoFollowsProxy*, *PolicyGap*, *PolicyGapsAhead*, *LocalhostNodePorts*, *ForwardNeedsProxy*,
*NatRuleIgnored*, *RuleBeforeLocal*, *SmallTable*, *StrictArp*, *SysctlSetByRun*, *SysctlReadOnly* and *OtherNodes*.
So do those for a move from keepalived: *ClientsMasqueraded*, *ClientsMayBeMasqueraded*, *MarkInUse*, *RuleForUntracked*,
*ConnectionLimit*, *ManyConnections*, *VirtualServerLeftOut*, *FirewallReload*, *LimitOnNewPackets*,
*ForwardingBegins*,
*FtpInDrain*, *OwnConnections* and *OtherSysctls*.

# SEE ALSO

*sluice*(8), *sluice-run*(8), *nft*(8)
