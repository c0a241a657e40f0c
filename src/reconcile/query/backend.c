/* The answer about one backend, which `sluice drain` and `sluice wait` follow. */
#include "reconcile/pass.h"

#include "core/status/refusal.h"

static bool none_is_healthy(const struct reconcile *r, const struct seen_vs *vs)
{
	const char *service = vs->service;
	const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, &service);
	const struct weights weights = weights_of(&r->overrides, service, w);
	enum problem_kind why;

	return w && (weights.all_fail || weights.all_ejected || refusal_is(&weights, &why));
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
	struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs) {
		const struct backend_state state = backend_state_in(r, vs, backend);

		backend_state_add(&sum, &state);
		count_vs(&state, ret);
		if (!operator_concerns(r, vs, backend))
			continue;
		ret->known = true;
		add_protocol(r, vs, ret);
		ret->none_healthy += ret->by_operator && none_is_healthy(r, vs);
	}
	ret->ready = !sum.unsure;
	ret->quiet = backend_state_reached(&sum, CONDITION_QUIET, 0);
	ret->drained = backend_state_reached(&sum, CONDITION_DRAINED, 0);
	ret->progress = backend_state_progress(&sum);
}

struct view_backend reconcile_backend(const struct reconcile *r, const struct backend_query *query, struct arena *arena)
{
	const struct drain_filter filter = { .backend = &query->backend };
	const struct operator_drain *by_operator =
		operator_drains_find(&r->overrides.drains, query->backend.service, &query->backend.at);
	struct view_backend view = { .known = was_known(r, &query->backend), .by_operator = by_operator };

	if (by_operator && backend_is(&query->backend, by_operator->backend.service, &by_operator->backend.at))
		view.lost = by_operator->lost;
	add_verdict(r, &query->backend, &view);
	if (view.in_service)
		remaining_view(r, &query->backend, arena, &view);
	view.drains = drain_rows(r, filter, arena, &view.n_drains);
	holders_add(r, view.drains, view.n_drains, query->holders, arena);
	view.outcomes = outcome_rows(r, filter, arena, &view.n_outcomes);
	return view;
}
