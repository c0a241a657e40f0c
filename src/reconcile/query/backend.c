/* The answer about one backend, which `sluice drain` and `sluice wait` follow. */
#include "reconcile/pass.h"

#include "core/status/refusal.h"

/* What serves in place of a drained backend. */
static void add_substitutes(const struct reconcile *r, const struct seen_vs *vs, struct view_backend *ret)
{
	const char *service = vs->service;
	const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, &service);
	const struct weights weights = weights_of(&r->overrides, service, w);
	enum problem_kind why;

	if (!w)
		return;
	if (weights.all_fail || weights.all_ejected || refusal_is(&weights, &why))
		ret->none_healthy++;
	for (size_t i = 0; weights.on_backups && i < w->n_rs; i++)
		if (weight_wanted(&weights, &w->rs[i]).value)
			ret->on_backups = service;
}

/* state: of the backend in one virtual server. */
static void count_vs(const struct backend_state *state, struct view_backend *ret)
{
	ret->in_service += state->use == BACKEND_SERVES;
	ret->ejected += state->use == BACKEND_EJECTED;
	ret->passive += state->use == BACKEND_PASSIVE;
	ret->draining += state->use != BACKEND_SERVES && state->progress.hold != HOLD_NONE;
	ret->keeps_clients += state->keeps_clients;
}

static void add_protocol(const struct reconcile *r, const struct seen_vs *vs, struct view_backend *ret)
{
	const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, NULL);
	const bool drains = w ? w->drain.drains : vs->policy.drains;
	struct view_protocols *protocols = drains ? &ret->draining_protocols : &ret->deleting_protocols;

	protocols->tcp |= vs->key.proto == PROTO_TCP;
	protocols->udp |= vs->key.proto == PROTO_UDP;
	protocols->sctp |= vs->key.proto == PROTO_SCTP;
}

static bool was_known(const struct reconcile *r, const struct backend *backend)
{
	for (size_t i = 0; i < r->ended.n && i < PAST_DRAINS; i++)
		if (backend_is(backend, r->ended.list[i].service, &r->ended.list[i].rs))
			return true;
	for (size_t i = 0; i < r->overrides.drains.list.n; i++) {
		const struct backend *drained = &r->overrides.drains.list.v[i].backend;

		if (backend_is(backend, drained->service, &drained->at))
			return true; /* the backend itself, or one of its ports */
	}
	return false;
}

static void add_verdict(const struct reconcile *r, const struct backend *backend, struct view_backend *ret)
{
	struct backend_state sum = { .at = backend->at, .unsure = !reconcile_ready(r) };
	bool any_long = false;
	struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs) {
		const struct backend_state state = backend_state_in(r, vs, backend);

		backend_state_add(&sum, &state);
		count_vs(&state, ret);
		if (state.use == BACKEND_SERVES && vs->service && (!ret->used_by || strcmp(vs->service, ret->used_by) < 0))
			ret->used_by = vs->service;
		if (!operator_concerns(r, vs, backend))
			continue;
		ret->known = true;
		any_long = any_long || !pass_is_short(r, vs->service);
		ret->is_short = !any_long;
		add_protocol(r, vs, ret);
		if (ret->by_operator)
			add_substitutes(r, vs, ret);
	}
	backend_add_synced(r, backend, &sum);
	if (sum.use == BACKEND_OUT && sum.progress.hold != HOLD_NONE && !ret->draining)
		ret->draining = 1; /* by its synced connections */
	ret->ready = !sum.unsure;
	ret->quiet = backend_state_reached(&sum, CONDITION_QUIET, 0);
	ret->drained = backend_state_reached(&sum, CONDITION_DRAINED, 0);
	ret->progress = backend_state_progress(&sum);
}

static void add_operator_drains(const struct reconcile *r, const struct backend *backend, struct view_backend *ret)
{
	struct backend each[2];
	const size_t n = backend_split(backend, each);

	ret->by_operator = true;
	ret->outlasts_boot = r->options.drains_file && !r->drains_unsaved;
	for (size_t i = 0; i < n; i++) {
		const struct operator_drain *drain = operator_drains_find(&r->overrides.drains, backend->service, &each[i].at);

		if (!drain) {
			ret->by_operator = false;
		} else if (backend_is(backend, drain->backend.service, &drain->backend.at)) {
			ret->lost.udp += drain->lost.udp;
			ret->lost.sctp += drain->lost.sctp;
		}
	}
}

struct view_backend reconcile_backend(const struct reconcile *r, const struct backend_query *query, struct arena *arena)
{
	const struct drain_filter filter = { .backend = &query->backend };
	struct view_backend view = { .known = was_known(r, &query->backend) };

	add_operator_drains(r, &query->backend, &view);
	add_verdict(r, &query->backend, &view);
	view.maintenance = !view.in_service && maintenance_count(r, &query->backend);
	view.known = view.known || view.maintenance;
	view.used_by = arena_strdup(arena, view.used_by);
	view.on_backups = arena_strdup(arena, view.on_backups);
	if (query->backend.skips_standby)
		view.director = director_view(r, &query->backend, arena);
	if (view.by_operator)
		other_family_view(r, &query->backend, arena, &view);
	if (view.in_service || query->relied_on)
		remaining_view(r, query, arena, &view);
	view.drains = drain_rows(r, filter, arena, &view.n_drains);
	holders_add(r, view.drains, view.n_drains, query->holders, arena);
	view.outcomes = outcome_rows(r, filter, arena, &view.n_outcomes);
	return view;
}
