/* Tuples in the messages of conntrack. Private to this folder. */
#pragma once
#include "kernel/netlink.h"

/* Which parts of a tuple the filter compares. The numbers are from net/netfilter/nf_internals.h (since Linux 5.8). */
#define BY_IP_SRC (1u << 0)
#define BY_IP_DST (1u << 1)
#define BY_PROTO (1u << 3)
#define BY_PORT_SRC (1u << 4)
#define BY_PORT_DST (1u << 5)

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
