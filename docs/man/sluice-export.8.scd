sluice-export(8)

# NAME

sluice-export - print the kernel's IPVS table as manifests

# SYNOPSIS

*sluice export* [*--from* _FILE_] [*--vrrp-only*]

# DESCRIPTION

Prints a Service and its EndpointSlices for each virtual server in the kernel, whether keepalived, ldirectord or ipvsadm has
made it: address, port, scheduler, persistence, forwarding, servers and weights. Changes nothing, loads no module, and needs
root.

With these manifests, *sluice run* takes the virtual servers over as they are. Only *sh* and *mh* gain the fallback flag, with a
note: it matters for the clients of a server with weight 0, which get another server instead of a refusal.

A Service is named by protocol and port, like *tcp-80*, or *tcp-80-203-0-113-10* if several addresses have that port. Notes are
comments in the output. If that is no terminal, they go to standard error too.

# WHAT THE TABLE DOES NOT HAVE

Health checks
	A Service has its check as a comment. Remove the *#*, or write another check. With the exported *sluice/if-all-fail*, only
	backups serve while all servers fail.

Scripts and other settings
	The configuration of keepalived or ldirectord is read too. A note names each kind of setting to add by hand, and each that is
	*lost*: scripts, a quorum, checks that sluice does not have, and all keywords that it does not know.

Servers that are out of service
	Add those that fail their checks now, and sorry servers. A sorry server that is in use is exported as an ordinary server:
	give its EndpointSlice the annotation *sluice/backup*.

The weight of a server with weight 0
	It is exported with 0, so sluice drains and deletes it; for UDP, at once. If it only fails a check, write its weight.

# WHAT MANIFESTS CANNOT EXPRESS

A virtual server with a *firewall mark* or *port 0* gets a *sluice example* command with its servers, and the steps that end it.
Services alone do not: IPVS prefers the mark. *sluice plan*, *status*, *why* and *doctor* name one that can take the
connections of a Service, and the rule that sets its mark. With persistence the command has the scheduler *sh*, which keeps a
client's ports at one server.

These are *left out* too, because sluice would change them. Their Service is a comment, and sluice leaves them alone until you
remove the *#*:

- one-packet scheduling (*ops*), and persistence for more than a day
- servers with different ways of forwarding, with another address family, or with a loopback address
- with direct routing or a tunnel, a server whose port is not that of the virtual server

These settings are *lost*. They stay in the kernel until sluice changes that entry, or until a reboot:

- persistence for networks (*persistence_granularity*), and persistence engines
- limits of connections (*uthreshold*, *lthreshold*), and weights over 65535

# OPTIONS

*--from* _FILE_
	The old configuration. The default is each of _/etc/keepalived/keepalived.conf_, and _ldirectord.cf_ in _/etc/ha.d_,
	_/etc/ha.d/conf_ or _/etc_.

*--vrrp-only*
	Instead, print keepalived's configuration without virtual servers, their groups, *lvs_sync_daemon* and *lvs_flush*. Where
	included files have those, their rest replaces the *include*. Fails on macros like *~SEQ*, and on a missing brace.

*-h*, *--help*
	Show a summary.

# EXAMPLE

	sluice export >/etc/sluice/lvs.yaml++
	sluice plan --manifests /etc/sluice

# EXIT STATUS

*0*: the manifests express the whole table, and nothing is lost. *1*: something is left out or lost, the table is empty, or it cannot be read.

# SEE ALSO

*sluice*(8), *sluice-example*(8), *sluice-plan*(8), *ipvsadm*(8)
