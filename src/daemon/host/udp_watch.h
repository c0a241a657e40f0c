/* Watches for the first flow to a UDP port other than that of DNS, while the UDP timeout is short (dns_timeout.h). */
#pragma once
#include "base/mono.h"
#include "kernel/ipvs/proc.h"
#include "kernel/segment/raw.h"
#include "reconcile/udp_use.h"

#include <uv.h>

struct kernel;
struct reconcile;

enum udp_ports {
	UDP_PORTS_UNWATCHED,
	UDP_PORTS_UNUSED,
	UDP_PORTS_USED, /* or that cannot be ruled out. It lasts until only DNS is left */
};

struct udp_watch {
	struct kernel *kernel;       /* borrowed */
	struct reconcile *reconcile; /* the same */
	void (*on_used)(void *ctx);  /* the default timeout is needed now */
	void *ctx;
	/* Private. */
	enum udp_ports ports;
	uv_timer_t look, slice;
	struct raw raw;
	struct ipvs_table table; /* of a renewal */
	unsigned walks_left;
	struct mono walks_until;
};

/* Set the public members first. owned: udp_watch_stop() while the loop runs, then udp_watch_fini(). Both take {0}. */
void udp_watch_start(struct udp_watch *w, uv_loop_t *loop);
void udp_watch_stop(struct udp_watch *w);
void udp_watch_fini(struct udp_watch *w);

/* May the timeout be short? Begins or ends the watch. */
bool udp_watch_allows_short(struct udp_watch *w, enum udp_use use);
/* Call it when the timeout has become long. Gives that to the flows of other ports which still have the short one. */
void udp_watch_renew(struct udp_watch *w);
void udp_watch_renew_now(struct udp_watch *w); /* the same without the loop; blocks for up to two seconds */
