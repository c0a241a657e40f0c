/* Reads the machine's devices, and the routes that lead to them. */
#pragma once
#include "core/wanted/sides.h"
#include "kernel/netlink.h"

/* nl: NETLINK_ROUTE. ret must be empty. owned: networks_fini(), also after a failure. */
MUST_CHECK int networks_list(struct nl_sock *nl, struct networks *ret, struct err *err);
