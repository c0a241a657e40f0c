/* Finds the lengths of requests that a steered IPv4 address would lose, and has them reported and answered (mtu_errors.h).
 * Raises a problem if they cannot be answered. kernel/filter/steering.c has the reason. */
#pragma once
#include "base/mono.h"
#include "kernel/kernel.h"

#include <uv.h>

struct large_requests { /* borrows the first three; the rest is 0 at first */
	uv_loop_t *loop;
	struct kernel *kernel;
	struct reconcile *reconcile;
	struct mtu_errors *errors; /* NULL: not needed yet, or impossible */
	struct lengths reported;
	uint64_t seen_passes;
	struct mono next_look;
	size_t looks;
};

/* Both return true if the reconciler needs a turn. */
bool large_requests_see_services(struct large_requests *l); /* cheap: call it after each turn */
bool large_requests_see_routes(struct large_requests *l);   /* once in each sync period */
void large_requests_stop(struct large_requests *l);         /* l may be {0} */
