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
		if (verdict == VERDICT_FAILS)
			to->fails_check = true;
		else if (vs->served && seen_vs_gives_weight(vs, w->rs[i].key))
			works = true;
	}
	if (!works)
		to->has_outage = true;
	else if (checked && checked->check.kind != CHECK_SUSPENDED)
		to->passes = true;
}

struct address_health *reconcile_address_health(const struct reconcile *r, size_t *ret_n)
{
	VEC(struct address_health) all = { 0 };
	const struct seen_addr *address;

	MAP_EACH(&r->observed.addrs, address) {
		struct address_health *health = NULL;

		for (const struct seen_vs *vs = address->vss; vs; vs = vs->next_on_ip) {
			const char *service = NULL;
			const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, &service);

			if (!w || w->is_node_port || w->exposure == EXPOSURE_HOST)
				continue;
			if (!health) {
				health = vec_push(&all);
				*health = (struct address_health){ .ip = address->ip, .is_unbound = !address->bound };
			}
			add_vs(r, vs, w, service, health);
		}
	}
	*ret_n = all.n;
	return all.v;
}
