/* The kernel's queues of packets that wait for neighbour discovery. */
#pragma once
#include "kernel/netlink.h"

struct ips;

/* Silently drops the IPv6 packets that the node has meant to forward to these addresses, which are its own by now.
 * nl: a socket of NETLINK_ROUTE. A failure costs only the connections of those packets. */
void neighbours_drop_queued(struct nl_sock *nl, const struct ips *addresses);
