/* Checks I4, I5, I6 and I9. kernel.c checks I1 and I2 at each deletion;
 * explore.c checks I3 and I7 over all states. */
#include "exhaustive/check.h"

#include "exhaustive/daemon.h"
#include "exhaustive/kernel.h"
#include "exhaustive/source.h"

/* After another program changed something, a wrong order is not necessarily the daemon's fault. */
static void check_order(const struct world *w)
{
	const struct kernel_model *k = &w->kernel;

	if (k->bound && !k->guarded)
		broken("I6: the address is bound but not guarded");
	if (k->served && !k->guarded)
		broken("I6: the key is served but its address is not guarded");
	if (w->hand != HAND_FREE)
		return;
	if (k->served && !k->vs)
		broken("I6: the key is served without a virtual server");
	if (k->vs && !k->bound)
		broken("I6: the virtual server exists but its address is not bound");
	/* OP_UNSERVE may fail. Its servers get weight 0 all the same, and the daemon tries again. */
	if (k->served && k->vs && !is_live(k, A) && !is_live(k, B) && (w->failures == bounds.failures || daemon_quiet(w)))
		broken("I6: the key is served while every weight is 0");
}

static void check_quiet(const struct world *w)
{
	size_t n = daemon_plans_again(w);

	for (int i = 0; i < SERVERS; i++)
		if (source_serves(w, i) && w->kernel.rs[i].present && !w->kernel.rs[i].weight)
			broken("I4: %c is wanted but stays at weight 0", 'A' + i);
		else if (!source_serves(w, i) && w->kernel.rs[i].limit == DUE && (clients_of(&w->kernel.rs[i]) || !source_wants(&w->source, i)))
			broken("I9: %c still exists after the limit of its drain", 'A' + i);
	if (source_ejects(w, A) && is_live(&w->kernel, A))
		broken("I4: A is ejected but keeps its weight");
	if (source_ejects(w, A) && w->daemon.mirror.rs[A].on)
		broken("I9: A is only ejected, but drains");
	if (n)
		broken("I5: the daemon is idle, but a plan from scratch has %zu operations", n);
}

void check_state(const struct world *w)
{
	check_order(w);
	if (daemon_quiet(w))
		check_quiet(w);
}

static bool rs_arrived(const struct world *w, int i, bool clients)
{
	const struct kernel_rs *rs = &w->kernel.rs[i];
	bool kept = i == A && source_wants(&w->source, i) && !clients_of(rs); /* drained by the operator */

	if (source_serves(w, i))
		return rs->present && rs->weight;
	if (kept && !rs->weight)
		return true;
	return !rs->present || (clients && !rs->weight && clients_of(rs) && !w->limit_came && rs->limit != DUE);
}

bool check_arrived(const struct world *w, bool clients)
{
	const struct kernel_model *k = &w->kernel;
	bool any = source_serves(w, A) || source_serves(w, B), held = k->rs[A].present || k->rs[B].present;
	bool vs = w->source.service || held;

	if (w->source.reads != ALL || !daemon_quiet(w) || !rs_arrived(w, A, clients) || !rs_arrived(w, B, clients))
		return false;
	return k->vs == vs && k->bound == vs && k->guarded == vs && k->served == any && k->pinged == any;
}
