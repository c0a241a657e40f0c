/* An index from the ports of backends to virtual servers, and the difference between two versions of a Service. */
#include "core/wanted/backends.h"

static int target_order(const void *pa, const void *pb)
{
	const struct target_port *a = pa, *b = pb;

	return a->port != b->port ? a->port - b->port : (a->vs > b->vs) - (a->vs < b->vs);
}

const struct checked *checked_new(const struct compiled *compiled, const struct check *check)
{
	struct checked *checked = arena_alloc(compiled->arena, sizeof(*checked));
	uint64_t has[(UINT16_MAX + 1) / 64] = { 0 }; /* the ports of one virtual server */
	VEC(struct target_port) found = { 0 };

	for (uint32_t i = 0; i < compiled->n_vss; i++) {
		const struct wanted_vs *vs = &compiled->vss[i];
		size_t first = found.n;

		for (size_t j = 0; j < vs->n_rs; j++) {
			const uint16_t port = vs->rs[j].key.port;

			if (has[port / 64] >> port % 64 & 1)
				continue;
			has[port / 64] |= UINT64_C(1) << port % 64;
			*vec_push(&found) = (struct target_port){ port, i };
		}
		for (; first < found.n; first++)
			has[found.v[first].port / 64] = 0;
	}
	sort_rows(found.v, found.n, sizeof(*found.v), target_order);
	checked->check = check_copy(check, compiled->arena);
	checked->ports = arena_dup(compiled->arena, found.v, found.n * sizeof(*found.v));
	checked->n = found.n;
	free(found.v);
	return checked;
}

const struct wanted_vs *backends_next_vs(const struct compiled *compiled, const struct rs_key *rs, size_t *at)
{
	const struct checked *index = compiled ? compiled->checked : NULL;
	const struct target_port first = { rs->port, 0 };

	if (index && !*at)
		*at = sorted_place(&first, index->ports, index->n, sizeof(*index->ports), target_order);
	while (index ? *at < index->n && index->ports[*at].port == rs->port : compiled && *at < compiled->n_vss) {
		const struct wanted_vs *vs = &compiled->vss[index ? index->ports[*at].vs : *at];

		++*at;
		if (wanted_vs_find(vs, rs))
			return vs;
	}
	return NULL;
}

const struct wanted_rs *backends_find(const struct compiled *compiled, const struct rs_key *rs)
{
	size_t at = 0;
	const struct wanted_vs *vs = backends_next_vs(compiled, rs, &at);

	return vs ? wanted_vs_find(vs, rs) : NULL;
}

static void each_beyond(const struct wanted_vs *a, const struct wanted_vs *b, backend_fn *each, void *ctx)
{
	const size_t n_b = b ? b->n_rs : 0;

	for (size_t i = 0, j = 0; i < a->n_rs;) {
		const int order = j == n_b ? -1 : rs_cmp_near(&a->rs[i].key, &b->rs[j].key);

		if (order < 0 || (order == 0 && a->rs[i].uid != b->rs[j].uid))
			each(ctx, a, &a->rs[i]);
		i += order <= 0;
		j += order >= 0;
	}
}

void backends_each_beyond(const struct compiled *a, const struct compiled *b, backend_fn *each, void *ctx)
{
	for (size_t i = 0; a && i < a->n_vss; i++)
		each_beyond(&a->vss[i], compiled_find(b, &a->vss[i].key), each, ctx);
}

static bool any_is_fit(const struct wanted_vs *vs, const struct fitness *fitness, bool backup)
{
	for (size_t i = 0; i < vs->n_rs; i++)
		if (vs->rs[i].backup == backup && is_fit(fitness, &vs->rs[i].key, false))
			return true;
	return false;
}

bool compiled_is_outdated(const struct compiled *c, const char *service, const struct node_facts *facts)
{
	struct fitness fitness = {
		.service = service, .verdicts = verdicts_of(facts->verdicts, service), .drains = facts->drains,
	};

	for (size_t i = 0; c && c->fitness_counts && i < c->n_vss; i++) {
		const struct wanted_vs *vs = &c->vss[i];

		fitness.proto = vs->key.proto;
		fitness.sticky = vs->sticky;
		if (vs->any_stand_in || vs->has_left)
			return true;
		if ((vs->spare || vs->may_leave) &&
		    (!any_is_fit(vs, &fitness, false) || (vs->any_backup && !any_is_fit(vs, &fitness, true))))
			return true;
	}
	return false;
}
