/* Finds the Services that use addresses of nodes, for the checks of core/doctor. */
#include "reconcile/pass.h"

#include "base/text.h"
#include "core/doctor/firewall_eval.h"
#include "core/model/model.h"

#include <string.h>

#define NAMED_MAX 20

struct search {
	const struct reconcile *r;
	enum policy_gap gap;
	VEC(const char *) services;
};

static bool has_host_backend(const struct compiled *service, const struct ips *own)
{
	for (size_t i = 0; i < service->n_vss; i++)
		for (size_t k = 0; k < service->vss[i].n_rs; k++)
			if (ips_have(own, &service->vss[i].rs[k].key.ip))
				return true;
	return false;
}

/* By default, Calico knows the usual node ports. */
static bool has_own_address(const struct compiled *service)
{
	for (size_t i = 0; i < service->n_vss; i++)
		if (service->vss[i].by_key && !service->vss[i].steered &&
		    (service->vss[i].key.port < NODE_PORT_MIN || service->vss[i].key.port > NODE_PORT_MAX))
			return true;
	return false;
}

static bool has_gap(const struct search *search, const char *name, const struct compiled *compiled)
{
	const struct service *service = model_service(search->r->model, name);

	switch (search->gap) {
	case POLICY_GAP_HOST_BACKEND:
		return has_host_backend(compiled, search->r->facts.now.own);
	case POLICY_GAP_OWN_ADDRESS:
		return has_own_address(compiled);
	case POLICY_GAP_OTHER_NODE:
		return compiled->at_other_nodes && service && service->external_local; /* else all proxies masquerade */
	case POLICY_GAP_COUNT:
		break;
	}
	return false;
}

static void take_service(void *ctx, const char *name, const struct compiled *compiled)
{
	struct search *search = ctx;

	if (compiled && has_gap(search, name, compiled))
		*vec_push(&search->services) = name;
}

static int name_order(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

struct policy_gaps reconcile_policy_gaps(const struct reconcile *r, struct arena *arena)
{
	struct policy_gaps gaps;

	for (int gap = 0; gap < POLICY_GAP_COUNT; gap++) {
		struct search search = { .r = r, .gap = (enum policy_gap)gap };
		CLEANUP(text_fini) struct text names = { 0 };

		wanted_each_service(r->wanted, take_service, &search);
		sort_rows((void *)search.services.v, search.services.n, sizeof(*search.services.v), name_order);
		for (size_t i = 0; i < search.services.n && i < NAMED_MAX; i++)
			text_add(&names, "%s%s", i ? ", " : "", search.services.v[i]);
		if (search.services.n > NAMED_MAX)
			text_add(&names, " and %zu more", search.services.n - NAMED_MAX);
		gaps.services[gap] = arena_strdup(arena, names.s);
		free((void *)search.services.v);
	}
	return gaps;
}

void reconcile_node_ports(const struct reconcile *r, struct host_info *ret)
{
	for (size_t i = 0; i < r->facts.own.list.n; i++) {
		const struct seen_addr *addr = observed_addr(&r->observed, &r->facts.own.list.v[i]);

		for (const struct seen_vs *vs = addr ? addr->vss : NULL; vs; vs = vs->next_on_ip)
			if (vs->present && vs->ours && vs->claim != CLAIM_CLUSTER) /* a director's address is no source */
				*vec_push(&ret->node_ports) = vs->key.port;
	}
}
