/* Finds what follows an unwanted virtual server after an edit between single ports, all ports and a firewall mark.
 *
 * IPVS prefers a mark to one port, and that to all ports. A preferred one that drains refuses the new clients of its successor.
 * So it has to go at once, unless sluice sets the mark: then the filter chooses between the two. */
#include "core/plan/plan_parts.h"

#include "core/model/service.h"

struct search {
	const struct planner *p;
	const struct seen_vs *vs;
	bool found;
};

static bool is_of_service(const struct seen_vs *vs, const char *service)
{
	return vs->service && strcmp(vs->service, service) == 0;
}

/* Then it may be the same Service with another name. */
static bool is_new(const struct planner *p, const struct wanted_vs *w)
{
	const struct seen_vs *vs = observed_vs(p->observed, &w->key);

	return !vs || !vs->present;
}

static bool is_regrouped_as(const struct seen_vs *vs, const struct wanted_vs *w)
{
	const struct ip *address = seen_vs_address(vs), *now = wanted_address(w);
	const uint16_t last = vs_kind(&vs->key) == KEY_ALL_PORTS ? UINT16_MAX : vs->key.port;

	if (!address && vs_mark(&vs->key)) /* with VRRP, the filter does not know it */
		return w->sets_mark && w->key.ip.family == vs->key.ip.family;
	if (!address || !now || !ip_equal(address, now))
		return false;
	if (vs_kind(&vs->key) == KEY_MARK)
		return w->sets_mark || (seen_vs_sets_mark(vs) && vs_kind(&w->key) != KEY_MARK);
	return w->sets_mark &&
	       compiled_find_marked(wanted_compiled_of(w), &(struct port_range){ vs->key.proto, vs->key.port, last });
}

bool successor_regroups(const struct seen_vs *vs, const struct compiled *service)
{
	if (!service || (vs_kind(&vs->key) != KEY_MARK && !service->n_marked)) /* a Service may have thousands of ports */
		return false;
	for (size_t i = 0; i < service->n_vss; i++)
		if (is_regrouped_as(vs, &service->vss[i]))
			return true;
	return false;
}

static bool shares_server(const struct seen_vs *vs, const struct wanted_vs *w)
{
	for (size_t i = 0; i < vs->n_rs; i++)
		for (size_t k = 0; k < w->n_rs; k++)
			if (ip_equal(&vs->rs[i].key.ip, &w->rs[k].key.ip))
				return true;
	return false;
}

/* The ports of a site's rule are unknown, and with VRRP so is its address. Then only the Service's name shows a successor. */
static void find_behind_mark(void *ctx, const struct wanted_vs *w, const char *service)
{
	struct search *search = ctx;
	const struct seen_vs *mark = search->vs;
	const struct ip *address = seen_vs_address(mark);

	if (vs_kind(&w->key) == KEY_MARK || w->key.ip.family != mark->key.ip.family)
		return;
	if (address && !ip_equal(address, &w->key.ip))
		return;
	if (is_of_service(mark, service) || (address && is_new(search->p, w) && shares_server(mark, w)))
		search->found = true;
}

/* One that drains already may have been sluice's own, if the filter was flushed while sluice was stopped. */
static bool is_site_mark_in_use(const struct seen_vs *vs)
{
	return vs_mark(&vs->key) && !seen_vs_sets_mark(vs) && !mono_set(vs->gone_since) && seen_vs_has_weight(vs);
}

bool successor_is_blocked(const struct planner *p, const struct seen_vs *vs)
{
	const struct vs_key all_ports = { vs->key.ip, vs->key.proto, 0 };
	struct search search = { .p = p, .vs = vs };
	const char *service = NULL;
	const struct wanted_vs *w;

	if (vs_kind(&vs->key) == KEY_ONE_PORT) {
		w = wanted_find(p->wanted, &all_ports, &service);
		return w && (is_of_service(vs, service) || is_new(p, w));
	}
	if (is_site_mark_in_use(vs))
		wanted_each(p->wanted, find_behind_mark, &search);
	return search.found;
}

static void find_site_mark(void *ctx, const struct wanted_vs *w, const char *service)
{
	struct search *search = ctx;
	const struct seen_vs *vs = search->vs;
	const struct ip *address = wanted_address(w);

	if (w->sets_mark || w->key.ip.family != vs->key.ip.family)
		return;
	if (is_of_service(vs, service) || (address && ip_equal(address, &vs->key.ip)))
		search->found = true;
}

bool successor_is_site_mark(const struct planner *p, const struct seen_vs *vs)
{
	struct search search = { .p = p, .vs = vs };

	if (vs_kind(&vs->key) == KEY_ONE_PORT)
		wanted_each_mark(p->wanted, find_site_mark, &search);
	return search.found;
}
