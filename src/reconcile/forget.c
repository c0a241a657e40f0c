/* Notes which real servers a standby is to forget. The next plan does the rest (core/plan/plan_forget.c). */
#include "reconcile/pass.h"

#include "core/wanted/director.h"

#include <errno.h>

/* A failed check is not enough: the active director may see the server pass. Nor is a Service that cannot be read. */
static bool is_taken_out(const struct reconcile *r, const struct seen_vs *vs, const struct wanted_vs *w, const struct seen_rs *rs)
{
	if (operator_drains_find(&r->overrides.drains, vs->service, &rs->key))
		return true;
	if (wanted_vs_find(w, &rs->key))
		return false;
	return rs->listed || !plan_holds(r->wanted, vs, w, r->lists.partial);
}

static size_t forget_in(struct reconcile *r, struct seen_vs *vs, const struct backend *backend, enum forget what)
{
	const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, NULL);
	size_t n = 0;

	if (!w || !vs->ours || !director_is_standby(w))
		return 0;
	if (what == FORGET_AFFINITY && !seen_vs_keeps_sessions(vs)) /* clients leave a server of weight 0 anyway */
		return 0;
	for (size_t i = 0; i < vs->n_rs; i++) {
		struct seen_rs *rs = &vs->rs[i];

		if (!backend_is(backend, vs->service, &rs->key) || !is_taken_out(r, vs, w, rs))
			continue;
		if (what > rs->forget)
			rs->forget = what;
		observed_dirty(&r->observed, vs);
		n++;
	}
	return n;
}

int forget_order(struct reconcile *r, const struct drain_order *order, size_t *ret_n, struct err *err)
{
	struct seen_vs *vs;

	if (!r->lists.complete || r->phase != PHASE_RUN)
		return err_set(err, -EAGAIN, "sluice has just started and does not know all backends yet: try again in a moment");
	for (size_t i = 0; i < order->backends.n; i++) {
		ret_n[i] = 0;
		MAP_EACH(&r->observed.vss, vs)
			ret_n[i] += forget_in(r, vs, &order->backends.v[i], order->forget);
	}
	return 0;
}
