sluice.yaml(5)

# NAME

sluice.yaml - the Services of a machine without a cluster

# SYNOPSIS

_/etc/sluice/NAME.yaml_

# DESCRIPTION

This page describes the configuration file in its short form. *docs/manifests.md* is the guide, and *docs/reference/files.md*
has the long form. Edits apply at once, so test a copy with
*sluice-check*(8). A Service with a mistake keeps its last good version, also after a boot.

```
apiVersion: sluice/v1
servers:
  web1: 10.1.0.5
  web2: 10.1.0.6
maintenance: [web2]
services:
  web:
    address: 192.0.2.10
    ports: [80, "443:8443"]
    servers: [web1=3, web2, 10.1.0.9=backup]
    health-check: http://:80/healthz
```

# TOP-LEVEL KEYS

*apiVersion*
	Always sluice/v1.

*servers*
	Gives each name one address, or one of each IP family. Services must then use the name.

*maintenance*
	These servers have weight 0 in all Services of the file.

*services*
	The Services, each under _NAME_ or _NAMESPACE/NAME_.

*x-*_NAME_
	Free, for YAML anchors.

# KEYS OF A SERVICE

The first three are required, unless it has a *firewall-mark*. A single value needs no brackets.

*address*
	Where clients connect: at most one IPv4 and one IPv6 address.

*ports*
	80, or "443:8443" to send port 443 to the servers' port 8443. Add /udp or /sctp if it is not TCP. Write 587:25/tcp:
	Ansible and other tools for YAML 1.1 turn a bare 587:25 into the number 35245. all and all/udp are for all ports, and need
	*persistence* or a *firewall-mark*. A range needs a *firewall-mark*.

*servers*
	Names or addresses. web1=3 has a weight, which makes wrr the default scheduler. web3=backup serves only while no other
	server does. If the Service has one port number, web1:8080 has its own.

*persistence*
	Keep each client at one server for this time, at most 24h.

*allow*
	Only these clients may connect: addresses and ranges, like [10.0.0.0/8, 192.0.2.7]. An IP family that is not listed has no
	clients. See *docs/reference/allow.md*.

*firewall-mark*
	A number that joins the *ports* into one virtual server, so that *persistence* holds for all together. sluice gives this mark
	to their packets. *ports* may then have ranges, like 10000-20000/udp, but no pair like 443:8443. See *docs/several-ports.md*.

	Without *ports*, a firewall rule of yours has to set the mark, and with *--bind-mode=vrrp* the *address* is optional. See
	*docs/reference/marks.md*.

# SETTINGS OF A SERVICE

*scheduler*
	The IPVS scheduler, which chooses the backend for a new connection.
	Value: the name of a scheduler. Default: the daemon's *--ipvs-scheduler*.

*scheduler-flags*
	Whether *sh* or *mh* hashes the client's port too. By default, *mh* does and *sh* does not.
	Value: sh-port, mh-port or none.

*one-packet*
	Choose a backend for each UDP datagram, not for each flow. With NAT, the backends' replies are lost. Only for directors, and not with persistence.
	Value: "true" or "false". Default: *false*.

*keep-client-address*
	With NAT, a director does not masquerade the clients that are in their server's network. The servers then have to route that network through the director.
	Value: "true" or "false". Default: *false*.

*slow-start*
	The weight of a new or returning backend rises over this time. *rr* becomes *wrr*, and *lc* becomes *wlc*.
	Value: a duration from 1s to 24h, or none. Default: *none*.

*drain-limit*
	Delete a draining backend after this time, and reset its connections.
	Value: a duration like 30s or 1m30s, or none. Default: the daemon's *--drain-limit*.

*failed-drain-limit*
	The limit for a backend that fails its check, and for a backup that is no longer needed. It does not apply during *sluice drain*. If it is unset, a failing backend gets 30 s if its firewall mark has UDP. With another mark or SCTP, that time runs only while its machine answers no probe.
	Value: a duration like 30s or 1m30s, or none.

*service-drain-limit*
	The limit for all backends once the Service or its port is deleted.
	Value: a duration like 30s or 1m30s, or none. Default: the daemon's *--service-drain-limit*.

*dead-drain-limit*
	Delete a draining backend that has answered no client for this long.
	Value: a duration like 30s or 1m30s, or none. Default: the daemon's *--dead-drain-limit*.

*silence-limit*
	Reset the connections of an ejected backend that has answered no client for this long, although its Service still lists it.
	Value: a duration like 30s or 1m30s, or none. Default: *none*.

*drain-until*
	IPVS counts a closed connection for two more minutes. With *closed*, that delays only the backend's deletion. With *empty*, it also delays waits and hooks. With *ignore-time-wait*, it delays neither.
	Value: "closed", "empty" or "ignore-time-wait". Default: *closed*.

*drain-udp*
	Drain UDP backends: flows stay while the endpoint is listed and serving. Without that option, this is the default, except for port 53 and *one-packet*. A director also needs a health check that waits for an answer.
	Value: "true" or "false". Default: the daemon's *--drain-protocols*.

*second-try*
	With *off*, clients get each refusal at once, and no backend is probed or ejected.
	Value: "on" or "off". Default: *on*.

*health-check*
	Check each backend, and give it weight 0 while it fails. If it is unset, a director sends SYNs to the servers of a TCP Service without a second try. *none* turns that off.
	Value: tcp, http, udp, dns, a path like /healthz, or a URL like http://:8080/healthz, dns://example.org or script://db.

*health-check-status*
	The statuses with which an *http* or *https* check passes.
	Value: statuses from 200 to 599, like 200,300-399. Default: *200-399*.

*health-check-text*
	The page, or the response to a *tcp* or *udp* check, has to contain this text.
	Value: a text of 1 to 1024 bytes.

*health-check-bytes*
	The response to a *tcp* or *udp* check has to contain these bytes, which are written like its payload.
	Value: 1 to 1024 percent-encoded bytes in quotes, like '%0a%01%00'.

*health-check-host*
	The *Host* header of an *http* or *https* check, sent as it is written.
	Value: a host name, with or without a port.

*health-check-interval*
	The time between two checks of one backend.
	Value: a duration like 5s or 500ms. Default: *5s*.

*health-check-timeout*
	A check that takes longer has failed.
	Value: a duration like 5s or 500ms. Default: *2s*.

*health-check-rise*
	Successes in a row that bring a backend back into service.
	Value: a number from 1 to 100. Default: *2*.

*health-check-fall*
	Failures in a row that take a backend out of service.
	Value: a number from 1 to 100. Default: *3*.

*health-check-retry*
	The pause after a failed check, until the backend is out of service. Without it, the next check is due within 1 s.
	Value: a duration like 5s or 500ms.

*health-check-first*
	A new backend gets no connections before it has passed a check. If it is unset, that holds on a director, but not in a cluster.
	Value: "true" or "false".

*if-all-fail*
	What serves while all backends fail their checks: all of them, none, or only backups.
	Value: keep, refuse or backup-or-refuse. Default: the daemon's *--if-all-fail*.

*primary*
	Only one backend gets clients: the one that passes the health check. The others are its replicas. Only for directors.
	Value: "true" or "false". Default: *false*.

*forwarding*
	How packets reach the backends: by NAT, by direct routing or in a tunnel.
	Value: masquerade, route or tunnel. Default: *masquerade*.

*tunnel-type*
	The encapsulation for *forwarding: tunnel*.
	Value: ipip, gue or gre. Default: *ipip*.

*tunnel-port*
	The UDP port of a *gue* tunnel, which needs one.
	Value: a port from 1 to 65535.

*tunnel-checksum*
	The tunnel's checksum: *csum* needs *gue* or *gre*, and *remcsum* needs *gue*.
	Value: nocsum, csum or remcsum. Default: *nocsum*.

# MISTAKES

A valid Service follows its file, and a Service with a mistake keeps its last good version. "Mistakes" in
*docs/reference/files.md* has the rule.
These are the rare cases, also for long files.

## What is held back

- A new Service with a mistake is not served. With only a wrong value, it is served with the default, and so is a renamed one.
  A wrong *forwarding* holds back the whole Service; an empty one means the default.
- A Service that is missing from a file with a mistake stays, without a time limit, on the ports that no valid Service newly claims.
  With two addresses and several ports, it gives up a claimed port at both addresses.
  If the mistake is broken YAML or in a long object, the whole file is held back instead.
- A stray *---* among the last Service's settings holds back *nothing*: the settings below it take their defaults.
- An unreadable long object is held back alone, as is one whose kind, *apiVersion* or label has become wrong. A misspelt long field
  holds back nothing, unless the Service would lose its address, or the slice its backends.
- Any other document without *kind*, *apiVersion*, *metadata* and *spec* holds back the file's removals, but only until the next
  start, which skips it. Give other programs files of their own.
- A file with 0 bytes keeps its Services, also after a boot.

## When there is no good version

- The edit with the mistake also renames the file, or gives the Service's name to another Service.
- At the start, the file arrives later than the others.
- You edit the file while sluice is stopped, and the last sluice was 1.1.0, or _/var/lib/sluice_ is read-only.
- The log or *sluice status* says that saving has failed. A daemon without root must be able to write to _/var/lib/sluice_.
  If that failure lasts until a boot, or the power fails within seconds of an edit, an older good version can return.
- _/etc/machine-id_ has changed, as on a clone or a restored disk. An id on tmpfs or an overlay does not count, and neither does a
  clone that keeps the id: run *sluice cleanup* there.

An unreadable long Service then keeps its servers in the kernel until a boot, and its *healthCheckNodePort* is closed.

## Warnings and conflicts

Warnings include an annotation with the prefix *sluice.io/*, a backend listed twice, and *addresses: [a, b]*, where only _a_ counts.
An unknown scheduler is an error, as are differing weights that the scheduler ignores.

Among claims on one port, a Service without *creationTimestamp* counts as the newest.

*sluice check* _FILE_ sees only that file, so keep a long Service and its slices together.

# SEE ALSO

*sluice*(8), *sluice-check*(8), *sluice-example*(8), *sluice-run*(8)
