/* Service addresses, and ranges of them, as local routes, by rtnetlink. */
#pragma once
#include "base/cidr.h"
#include "kernel/netlink.h"

#define ROUTE_PROTOCOL 83 /* marks our routes; no other program has this number in rt_protos */

/* An address can have one route of each role. Their metrics tell them apart. */
enum route_role {
	ROUTE_BINDING, /* see binding.h */
	ROUTE_FRONT,   /* IPv4 only: it wins against the route that the kernel makes for an address. See support.c */
	ROUTE_STANDBY, /* it loses against all others. See support.c */
};

struct route {
	struct cidr to;
	struct ip source; /* of the node's own connections; family 0: the address that they go to */
	int device;       /* its index; 0: lo */
	enum route_role role;
	bool parked;      /* IPv4 only: it reaches its device through the next hop of route_put_parking() */
};
struct routes {
	VEC(struct route) rows;
};

/* 0: ret is written; 1: the route is not ours; -EBADMSG. */
MUST_CHECK int route_get(const struct nlmsghdr *nlh, struct route *ret);

/* Appends our routes to ret. */
MUST_CHECK int route_list(struct nl_sock *nl, struct routes *ret, struct err *err);

enum route_act {
	ROUTE_ADD, /* -EEXIST: it exists, perhaps with another source */
	ROUTE_SET, /* add it, or replace it in place */
	ROUTE_DEL, /* on any device. -ESRCH: it does not exist */
};
void route_put(struct nl_batch *batch, enum route_act act, const struct route *route);
/* Creates a next hop object on the device with this index. Routes that use it outlive the device's last address. The
 * kernel deletes it together with the device. index 0: deletes it, and all routes that are still parked. */
void route_put_parking(struct nl_batch *batch, int index);

/* Does this notification of rtnetlink say that a route of ours was changed, but not by the socket nl? */
bool route_foreign(const struct nl_sock *nl, const struct nlmsghdr *nlh);
