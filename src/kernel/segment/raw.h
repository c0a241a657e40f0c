/* Sends segments with any addresses, and receives those of some source ports. Needs CAP_NET_RAW. No call blocks. */
#pragma once
#include "kernel/segment/segment.h"

#include <sys/uio.h>

#define RAW_PORTS_MAX 250 /* a jump of classic BPF has 8 bits */

struct raw {
	int v4, v6; /* v6: -1 on a kernel without IPv6 */
	int tap;    /* -1: not listening */
};

/* owned: raw_close(), also after a failure. */
MUST_CHECK int raw_open(struct raw *raw, struct err *err);
void raw_close(struct raw *raw);

/* The segment passes the output hooks like a packet of the node. False: it was not sent. */
bool raw_send(const struct raw *raw, const struct segment *segment);
bool raw_is_blackholed(const struct raw *raw, const struct segment *segment); /* its route; sends nothing */
/* Any packet with its IP header. It takes the route between from and to, whatever that header says. */
bool raw_send_packet(const struct raw *raw, const struct ip *from, const struct ip *to, struct iovec packet);
bool raw_has_route(const struct raw *raw, const struct ip *from, const struct ip *to);

/* Collects the segments that come from these ports, on all devices and in both directions. Earlier ones are dropped.
 * ports NULL ends that. */
void raw_listen(struct raw *raw, const uint16_t *ports, size_t n);
/* False: no more have come. ret is all 0 for a packet that segment_read() does not take. */
MUST_CHECK bool raw_receive(const struct raw *raw, struct segment *ret);
