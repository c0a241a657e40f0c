/* Asks the kernel for its route to one address, like `ip route get`. nl: a socket of NETLINK_ROUTE. */
#pragma once
#include "kernel/netlink.h"

#include <linux/rtnetlink.h>

struct ip;

/* row gets the route, and may be NULL. False: there is no route, or it cannot be read. */
bool route_lookup(struct nl_sock *nl, const struct ip *to, int (*row)(void *ctx, const struct nlmsghdr *nlh), void *ctx);
/* The same for its header alone. */
bool route_lookup_head(struct nl_sock *nl, const struct ip *to, struct rtmsg *ret);
/* The same for the source address that it picks. */
bool route_lookup_source(struct nl_sock *nl, const struct ip *to, struct ip *ret);
