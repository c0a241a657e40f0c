/* The largest IPv4 packet that the node can send to an address. */
#pragma once
#include "kernel/netlink.h"

/* nl: of NETLINK_ROUTE. 0: the address is local, or has no route. */
uint32_t route_mtu(struct nl_sock *nl, const struct ip *to);
uint32_t device_mtu(const struct nl_sock *nl, uint32_t index); /* 0: unknown */
uint32_t widest_device_mtu(const struct nl_sock *nl); /* without those that exceed jumbo frames, such as the loopback device */
