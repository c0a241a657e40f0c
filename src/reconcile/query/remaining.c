/* Lists what would remain of each virtual server if a backend were drained, for `sluice drain` to probe. */
#include "reconcile/pass.h"

/* A command may open 1,024 files. With more backends than this, it is unlikely that all have just stopped. */
#define GROUPS_MAX 64
#define OTHERS_MAX 12

struct search {
	const struct reconcile *r;
	const struct backend_query *query;
	struct arena *arena;
	struct view_backend *view;
};

/* Backups count only if nothing else remains. Returns false if none remains. */
static bool list_backends(const struct search *s, const struct weights *weights, bool backups, struct view_remaining *ret)
{
	struct rs_key keys[1 + OTHERS_MAX] = { 0 };
	bool serves = false;
	size_t n = 1;

	for (size_t i = 0; i < weights->vs->n_rs; i++) {
		const struct wanted_rs *rs = &weights->vs->rs[i];
		const struct weight weight = weight_wanted(weights, rs);

		if (backend_is(&s->query->backend, weights->service, &rs->key)) {
			if (weight.value || (s->query->relied_on && weight.why == WEIGHT_DRAINED)) {
				keys[0] = rs->key;
				serves = true;
			}
		} else if (backups ? weight.why == WEIGHT_STANDBY : weight.value != 0) {
			if (n > OTHERS_MAX)
				return true;
			keys[n++] = rs->key;
		}
	}
	if (serves && n > 1) {
		ret->backends = arena_dup(s->arena, keys, n * sizeof(*keys));
		ret->n = n;
	}
	return n > 1;
}

static void add_vs(void *ctx, const struct wanted_vs *vs, const char *name)
{
	const struct search *s = ctx;
	struct view_backend *view = s->view;
	const struct service *service = model_service(s->r->model, name);
	const struct weights weights = weights_of(&s->r->overrides, name, vs);
	struct view_remaining found = { .vs = vs->key };
	bool checked;

	if (!service || view->n_remaining == GROUPS_MAX)
		return;
	checked = s->r->options.check_backends && service->check.kind != CHECK_NONE && !service->checks_suspended;
	if (!list_backends(s, &weights, false, &found)) {
		(void)list_backends(s, &weights, true, &found);
		checked = checked && weights_refuse(&weights, true); /* otherwise they serve whatever the check says */
	}
	if (!found.n || (!checked && vs->key.proto != PROTO_TCP))
		return;
	found.service = arena_strdup(s->arena, name);
	found.check = checked ? check_copy(&service->check, s->arena) : CHECK_STANDARD;
	view->remaining[view->n_remaining++] = found;
}

void remaining_view(const struct reconcile *r, const struct backend_query *query, struct arena *arena, struct view_backend *ret)
{
	ret->remaining = arena_alloc(arena, GROUPS_MAX * sizeof(*ret->remaining));
	wanted_each(r->wanted, add_vs, &(struct search){ r, query, arena, ret });
}
