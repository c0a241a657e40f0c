/* What the reconciler sends to clients (kernel/wire.h). Without reconcile_options.wire all of this does nothing. Only for
 * src/reconcile. */
#pragma once
#include "core/drain/notices.h"
#include "core/plan/observed.h"
#include "core/plan/op.h"
#include "kernel/wire.h"

struct reconcile;
struct kernel_flows;

struct clients {
	struct notices notices;
	VEC(struct wire_probe) probes; /* prompted; their ACKs have not come yet */
	VEC(struct mono) prompted_at;  /* for each of them */
	bool listening;
	struct mono listen_until;
	bool sweeping;
	struct mono sweep_next;
	int64_t sweep_cost_us;
};

/* clients_notices.c. ret[i]: the clients that ops[i] would cut off. Call it before they are sent: the kernel
 * forgets them then. */
void notices_list(struct reconcile *r, const struct op *ops, size_t n, struct notice_list *ret);
/* Takes list. done: op has deleted the server. Returns how many clients are going to be notified. */
uint32_t notices_queue(struct reconcile *r, const struct op *op, bool done, struct notice_list *list);
/* For the connections of a drain that IPVS is about to forget. */
void notices_queue_expiring(struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs,
			    const struct kernel_flows *flows);

/* clients_keepalives.c */
bool keepalives_allowed(const struct reconcile *r, const struct seen_rs *rs);
bool keepalives_have_room(const struct reconcile *r); /* for another round */
/* After a look at the drain's connections: begins a round if one is due. */
void keepalives_start(struct reconcile *r, const struct seen_vs *vs, struct seen_rs *rs, const struct kernel_flows *flows);

/* One bounded step each. They return when the next is due, which is after now; MONO_NEVER. */
struct mono notices_step(struct reconcile *r);
struct mono keepalives_step(struct reconcile *r);
struct mono vanished_step(struct reconcile *r); /* clients_vanished.c */
