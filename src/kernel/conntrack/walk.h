/* Reads the whole table of conntrack in parts, so that other work goes on between them. A connection may be
 * missing or come twice. */
#pragma once
#include "kernel/conntrack/idle_time.h"
#include "kernel/netlink.h"
#include "kernel/wire.h"

/* {0}: not begun. */
struct walk {
	struct nl_sock nl;
	struct idle_times clocks;
	bool running;
};

struct ipvs;

/* As wire_vtbl.walk(). ipvs: to read its timeouts. */
int walk_step(struct walk *walk, struct ipvs *ipvs, connection_fn *each, void *ctx);
void walk_end(struct walk *walk);
void walk_read_clocks(struct walk *walk, struct ipvs *ipvs); /* each walk begins with that */
