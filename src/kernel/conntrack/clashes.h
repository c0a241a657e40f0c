/* Takes the datagrams that the packet filter holds because a server has sent first (kernel/filter/forwarding.c). For each, it
 * deletes the entry of the server's flow, and lets the datagram go on. */
#pragma once
#include "kernel/netlink.h"

struct clashes {
	struct nl_sock queue, conntrack;
};

/* Fails if the kernel cannot do it, or another program has CLASH_QUEUE. owned: clashes_close(), also after a failure. */
MUST_CHECK int clashes_open(struct clashes *clashes, struct err *err);
void clashes_close(struct clashes *clashes);
void clashes_resolve(struct clashes *clashes); /* call it when queue.fd is readable; does not block */
