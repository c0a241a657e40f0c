/* Tuples in the messages of conntrack. Private to this folder. */
#pragma once
#include "kernel/netlink.h"

/* One direction of a connection. Ports are 0 where the protocol has none. */
struct tuple {
	struct ip src, dst;
	uint8_t proto;
	uint16_t src_port, dst_port;
};

MUST_CHECK int tuple_get(const struct nlattr *nest, uint8_t family, struct tuple *ret);
/* One side of a tuple, for the filter of a dump. tuple: CTA_TUPLE_ORIG or CTA_TUPLE_REPLY. */
void tuple_put_side(struct nlmsghdr *nlh, uint16_t tuple, bool src, const struct ip *ip, uint8_t proto, uint16_t port);
void tuple_put(struct nlmsghdr *nlh, uint16_t type, const struct tuple *tuple); /* both sides */
