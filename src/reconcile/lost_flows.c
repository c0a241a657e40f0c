/* Counts the flows of a backend whose protocol does not drain. The counts in observed are as old as the last audit. */
#include "reconcile/pass.h"

/* Otherwise the drain has nothing to delete. */
static bool is_deleted(const struct seen_vs *vs, const struct seen_rs *rs, const struct backend *backend)
{
	return rs && !rs->drain->on && backend_is(backend, vs->service, &rs->key);
}

/* IPVS counts each UDP flow as inactive, but an SCTP association only while it is not established. */
static void add_counts(const struct seen_vs *vs, uint32_t active, uint32_t inactive, struct lost_flows *ret)
{
	if (vs->key.proto == PROTO_UDP)
		ret->udp += active + inactive;
	else if (vs->key.proto == PROTO_SCTP)
		ret->sctp += active;
}

static void add_vs(const struct reconcile *r, const struct seen_vs *vs, const struct backend *backend, struct lost_flows *ret)
{
	CLEANUP(kernel_rss_fini) struct kernel_rss now = { 0 };
	struct err err;

	if (r->kernel->v->list_rs(r->kernel, &vs->key, &now, &err) < 0)
		return; /* the commands then name no number */
	for (size_t i = 0; i < now.rows.n; i++)
		if (is_deleted(vs, seen_rs_find(vs, &now.rows.v[i].key), backend))
			add_counts(vs, now.rows.v[i].active, now.rows.v[i].inactive, ret);
}

struct lost_flows lost_flows_count(const struct reconcile *r, const struct backend *backend)
{
	struct lost_flows lost = { 0 };
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs)
		if (vs->present && !vs->policy.drains && operator_concerns(r, vs, backend))
			add_vs(r, vs, backend, &lost);
	return lost;
}
