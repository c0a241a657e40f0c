/* What the servers behind each service address do, for core/health/director_fitness.
 * Only checks and weights count. What clients have shown would never change on a director that gets none. */
#include "reconcile/pass.h"

#include "core/wanted/backends.h"

static void add_vs(const struct reconcile *r, const struct seen_vs *vs, const struct wanted_vs *w, const char *service,
		   struct address_health *to)
{
	const struct service_verdicts *verdicts = verdicts_of(&r->overrides.verdicts, service);
	const struct checked *checked = r->options.check_backends ? wanted_compiled(r->wanted, service)->checked : NULL;
	bool works = false;

	for (size_t i = 0; i < w->n_rs; i++) {
		const enum check_verdict verdict = verdict_find(verdicts, &w->rs[i].key)->check;

		if (w->rs[i].backup)
			continue;
		if (verdict == VERDICT_FAILS && w->check_implied) /* only the operator's checks move traffic between directors */
			works = works || vs->served;
		else if (verdict == VERDICT_FAILS)
			to->fails_check = true;
		else if (vs->served && seen_vs_gives_weight(vs, w->rs[i].key))
			works = true;
	}
	if (!works)
		to->has_outage = true;
	else if (checked && checked->check.kind != CHECK_SUSPENDED && !w->check_implied)
		to->passes = true;
}

struct at_address {
	const struct ip *ip;
	const struct seen_vs *vs;
};

static int by_address(const void *a, const void *b)
{
	return ip_cmp(((const struct at_address *)a)->ip, ((const struct at_address *)b)->ip);
}

struct address_health *reconcile_address_health(const struct reconcile *r, size_t *ret_n)
{
	VEC(struct address_health) all = { 0 };
	VEC(struct at_address) vss = { 0 };
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs) {
		const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, NULL);

		if (w && !w->is_node_port && w->exposure != EXPOSURE_HOST && !w->lacks_address)
			*vec_push(&vss) = (struct at_address){ wanted_address(w), vs };
	}
	sort_rows(vss.v, vss.n, sizeof(*vss.v), by_address);
	for (size_t i = 0; i < vss.n; i++) {
		const struct seen_addr *addr = observed_addr(&r->observed, vss.v[i].ip);
		const char *service = NULL;
		const struct wanted_vs *w = wanted_find(r->wanted, &vss.v[i].vs->key, &service);

		if (!i || !ip_equal(vss.v[i].ip, vss.v[i - 1].ip))
			*vec_push(&all) = (struct address_health){ .ip = *vss.v[i].ip, .is_unbound = !addr || !addr->bound };
		add_vs(r, vss.v[i].vs, w, service, &all.v[all.n - 1]);
	}
	free(vss.v);
	*ret_n = all.n;
	return all.v;
}
