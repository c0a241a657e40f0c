/* Lists the clients that hold drains, for a command that asks. The kernel walks all of conntrack for each drain.
 * For a firewall mark or all ports, the observer has looked them up. */
#include "reconcile/pass.h"

#include "core/plan/zero_count.h"

#include <string.h>

#define DRAINS_ASKED 32        /* to list the clients that hold drains, in one answer */
#define ASKING_MS 500          /* all of them together */
#define FLOWS_LOOKED_AT 100000 /* of one drain; on a busy server, most are closed */

static int open_and_longest_first(const void *a, const void *b)
{
	const struct flow *x = a, *y = b;

	if (flow_is_closed(x) != flow_is_closed(y)) /* a half-closed one has less time left than a closed one */
		return flow_is_closed(x) ? 1 : -1;
	return (y->left_s > x->left_s) - (y->left_s < x->left_s);
}

static bool list_flows(const struct reconcile *r, const struct view_drain *drain, struct kernel_flows *ret)
{
	const struct kernel_flows *known;

	if (!zero_count_misses_synced(&drain->vs))
		return r->kernel->v->list_flows(r->kernel, &drain->vs, &drain->rs, FLOWS_LOOKED_AT, ret, NULL) >= 0;
	known = observer_wide_flows(&r->observer, &drain->rs.ip);
	if (!known)
		return false;
	memcpy(ret->n, known->n, sizeof(ret->n));
	for (size_t i = 0; i < known->rows.n; i++)
		*vec_push(&ret->rows) = known->rows.v[i];
	return true;
}

static void add_to_drain(const struct reconcile *r, struct view_drain *drain, size_t most, struct arena *arena)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };

	if (!list_flows(r, drain, &flows))
		return;
	drain->asked = true;
	memcpy(drain->by_state, flows.n, sizeof(drain->by_state));
	if (!flows.rows.n)
		return;
	qsort(flows.rows.v, flows.rows.n, sizeof(*flows.rows.v), open_and_longest_first);
	drain->n_holders = flows.rows.n < most ? flows.rows.n : most;
	drain->holders = arena_dup(arena, flows.rows.v, drain->n_holders * sizeof(*drain->holders));
}

void holders_add(const struct reconcile *r, struct view_drain *drains, size_t n, size_t most, struct arena *arena)
{
	const int64_t began_us = mono_cost_us();

	if (!most)
		return;
	for (size_t i = 0; i < n && i < DRAINS_ASKED && mono_cost_us() - began_us < ASKING_MS * 1000; i++)
		add_to_drain(r, &drains[i], most, arena);
}

const struct view_drain *reconcile_holders(const struct reconcile *r, const struct holders_query *query, struct arena *arena)
{
	const struct seen_vs *vs = observed_vs(&r->observed, &query->vs);
	const struct seen_rs *rs = vs ? seen_rs_find(vs, &query->rs) : NULL;
	struct view_drain drain;

	if (!rs || !rs->drain->on)
		return NULL;
	drain = drain_row(r, vs, rs, arena);
	add_to_drain(r, &drain, query->most, arena);
	return drain.asked ? arena_dup(arena, &drain, sizeof(drain)) : NULL;
}
