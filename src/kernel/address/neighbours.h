/* The kernel's queues of packets that wait for neighbour discovery. */
#pragma once
#include "kernel/netlink.h"

struct gap_key;

/* Silently drops the IPv6 packets that the node has meant to forward to the addresses of these keys, which it has by now.
 * nl: a socket of NETLINK_ROUTE. A failure costs only the connections of those packets. */
void neighbours_drop_queued(struct nl_sock *nl, const struct gap_key *keys, size_t n);
