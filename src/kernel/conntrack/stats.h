/* The counters of conntrack, as `conntrack -S` shows them. */
#pragma once
#include "kernel/netlink.h"

/* Packets that were dropped because their new entry clashed with another, on all CPUs. The number wraps, like the kernel's own.
 * nl: a socket of NETLINK_NETFILTER. */
MUST_CHECK int conntrack_failed_inserts(struct nl_sock *nl, uint32_t *ret, struct err *err);

/* In this network namespace. Unlike a request by netlink, this loads no module. */
bool conntrack_has_entries(void);
