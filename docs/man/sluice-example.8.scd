sluice-example(8)

# NAME

sluice-example - print a manifest for an address and its backends

# SYNOPSIS

*sluice example* [_OPTIONS_] _ADDR:PORT_[*/udp*|*/sctp*] _BACKEND:PORT_[*=*_WEIGHT_|*=backup*]...

# DESCRIPTION

Prints a Service and its EndpointSlice, ready to use without a cluster. Clients connect to the first address, which you choose: no
other machine may have it. The others are the addresses of the backends. Backends get one EndpointSlice for each port and
weight. A *backup* serves only while no other backend does, like keepalived's sorry server.

Nothing is changed. To serve the address, write the output to a file in the directory of *sluice run --manifests*.

# OPTIONS

*--short*
	Print a short file (*apiVersion: sluice/v1*) in place of Kubernetes objects. It names the servers after the Service
	(*web1*, *web2*), and has an empty *maintenance* list. Rename them to their host names to use *ssh {}* in
	*sluice-roll*(8).

	Add further Services of these servers, and their addresses of the other IP family, to the same file. A server needs one
	name everywhere, and *maintenance* applies only to its own document.

*--name* _NAME_
	Name of the Service (default *web*). Each Service needs its own.

*--health-check* *tcp*|*udp*|*dns*|*none*|_URL_
	How to check the backends: *tcp* connects to them, a URL like *http://:8080/healthz* asks for a page, and
	*tcp:///PING%0d%0a* sends a payload. The default is *tcp* for TCP, *dns* for UDP port 53, *udp* for other UDP ports, and *none* for SCTP.

*--scheduler* _NAME_
	The IPVS scheduler, such as *wlc* or *sh*. The default is that of the node, and *wrr* if a backend has a weight over 1.

*--persistence* _TIME_
	Send a client to the same backend again for this long (*sessionAffinity*).

*--forwarding* *masquerade*|*route*|*tunnel*
	How packets reach the backends: by NAT (the default), by direct routing or in a tunnel.

*--tunnel-type* *ipip*|*gue*|*gre*
	The encapsulation (default *ipip*).

*--tunnel-port* _PORT_
	The UDP port of a *gue* tunnel.

*--tunnel-checksum* *nocsum*|*csum*|*remcsum*
	The tunnel's checksum (default *nocsum*).

# EXAMPLES

	sluice example --short 10.96.0.10:80 10.1.0.5:8080 10.1.0.6:8080 >/etc/sluice/web.yaml++
	sluice example 203.0.113.10:443 192.0.2.11:443=3 192.0.2.12:443 --forwarding route --name shop >/etc/sluice/shop.yaml++
	sluice example '[fd00::1]:53/udp' '[fd00::5]:53' --name dns >/etc/sluice/dns.yaml

# EXIT STATUS

*0*: done. *2*: an address or an option cannot be used.

# SEE ALSO

*sluice*(8), *sluice-export*(8), *sluice-plan*(8), *sluice-run*(8)
