/* Lists the clients that hold drains, for a command that asks. The kernel walks all of conntrack for each drain. */
#include "reconcile/pass.h"

#include <string.h>

#define DRAINS_ASKED 32      /* to list the clients that hold drains, in one answer */
#define ASKING_MS 500        /* all of them together */
#define FLOWS_LOOKED_AT 5000 /* of one drain, to find the ones that hold it longest */

static int longest_first(const void *a, const void *b)
{
	const struct flow *x = a, *y = b;

	return (y->left_s > x->left_s) - (y->left_s < x->left_s);
}

void read_holders(const struct reconcile *r, struct view *view, const struct view_query *question)
{
	int64_t began_us = mono_cost_us();
	size_t asked = 0;

	for (size_t i = 0; i < view->n_drains && asked < DRAINS_ASKED; i++) {
		CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
		struct view_drain *drain = &view->drains[i];

		if (question->service && strcmp(drain->service, question->service) != 0)
			continue;
		if (question->vs && question->rs && (vs_cmp(question->vs, &drain->vs) != 0 || !rs_same(question->rs, &drain->rs)))
			continue;
		if (mono_cost_us() - began_us >= ASKING_MS * 1000)
			break;
		asked++;
		if (r->kernel->v->list_flows(r->kernel, &drain->vs, &drain->rs, FLOWS_LOOKED_AT, &flows, NULL) < 0)
			continue;
		drain->asked = true;
		memcpy(drain->by_state, flows.n, sizeof(drain->by_state));
		if (!flows.rows.n)
			continue;
		qsort(flows.rows.v, flows.rows.n, sizeof(*flows.rows.v), longest_first);
		drain->n_holders = flows.rows.n < question->holders ? flows.rows.n : question->holders;
		drain->holders = arena_alloc(view->arena, drain->n_holders * sizeof(*drain->holders));
		memcpy(drain->holders, flows.rows.v, drain->n_holders * sizeof(*drain->holders));
	}
}
