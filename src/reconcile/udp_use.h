/* What the UDP virtual servers of a node are for. */
#pragma once

/* The strictest comes first. */
enum udp_use {
	UDP_NEEDS_DEFAULT, /* none is for DNS, or one has flows that the daemon cannot watch or that are meant to last */
	UDP_OTHER_PORTS,   /* DNS, and other ports that sluice serves with NAT */
	UDP_ONLY_DNS,
};
