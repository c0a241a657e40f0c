/* Reads the node's policy routing, its tunnels of IPsec and its addresses. Loads no module. */
#pragma once
#include "core/doctor/host_info.h"
#include "kernel/netlink.h"

/* Fills ret->ways, except for its backends; what cannot be read is left out. ret->foreign must have been read.
 * device: the one with the service addresses. */
void ways_read(const char *device, struct host_info *ret);
/* Adds those of these addresses to ret->not_local that have no local route, if a firewall in ret->foreign asks for that. */
void ways_find_not_local(const struct ips *steered, struct host_info *ret);

/* For tests: the parts. nl: of NETLINK_ROUTE, and of NETLINK_XFRM. */
void ways_read_routes(struct nl_sock *nl, uint8_t family, struct host_info_ways *ret);
void ways_read_tunnels(struct nl_sock *nl, struct host_info_ways *ret);
/* Sets node_ports from services. */
void ways_find_node_ports(const char *device, struct host_info *ret);
