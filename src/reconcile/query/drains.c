/* The rows for drains and their outcomes, which several answers have. */
#include "reconcile/pass.h"

#include <sys/param.h>

static bool passes(const struct reconcile *r, struct drain_filter filter, const char *service, const struct vs_key *vs,
		   const struct rs_key *rs)
{
	if (!service_is_asked(filter.service, service))
		return false;
	return !filter.backend || (backend_is(filter.backend, service, rs) && !backend_skips(r, filter.backend, vs));
}

static void add_past(const struct reconcile *r, struct view_drain *drain, struct arena *arena)
{
	const struct drain_samples *history = drain_samples_find(&r->ended.samples, &drain->vs, &drain->rs);

	if (!history)
		return;
	drain->past = arena_dup(arena, history->points, history->n * sizeof(*history->points));
	drain->n_past = history->n;
}

static struct view_drain row_at(const struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs, struct mono now,
				struct arena *arena)
{
	const struct drain *d = rs->drain;
	const struct mono silent_since = liveness_silent_since(rs->liveness);
	struct mono limit = d->deadline;
	struct view_drain row = {
		.vs = vs->key,
		.rs = rs->key,
		.service = arena_strdup(arena, vs->service ? vs->service : ""),
		.age_ms = now.ms - d->since.ms,
		.active_start = d->counted ? d->active_start : rs->active,
		.inactive_start = d->counted ? d->inactive_start : rs->inactive,
		.active = rs->active,
		.inactive = rs->inactive,
		.limit_left_ms = -1,
		.period_ms = pass_drain_period(r),
		.silent_ms = -1,
		.doubt = observer_doubt(&r->observer, vs, rs),
		.verdict = drain_verdict_word(d->verdict),
		.progress = seen_rs_progress(vs, rs),
		.by_operator = operator_drains_find(&r->overrides.drains, vs->service, &rs->key),
	};

	if (mono_set(silent_since)) {
		row.silent_ms = now.ms - silent_since.ms;
		limit = mono_min(limit, mono_after(silent_since, observer_dead_limit(&r->observer, vs, rs)));
	}
	if (row.progress.hold == HOLD_NONE)
		row.progress = server_doubt(r, vs, &rs->key);
	if (mono_set(limit) && row.progress.hold != HOLD_SYNCED) /* no limit cuts those */
		row.limit_left_ms = MAX(limit.ms - now.ms, 0);
	add_past(r, &row, arena);
	return row;
}

struct view_drain drain_row(const struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs, struct arena *arena)
{
	return row_at(r, vs, rs, pass_now(r), arena);
}

static bool is_under_way(const struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs)
{
	if (drain_is_at_rest(rs->drain))
		return server_doubt(r, vs, &rs->key).hold == HOLD_SYNCED;
	return rs->drain->on;
}

struct view_drain *drain_rows(const struct reconcile *r, struct drain_filter filter, struct arena *arena, size_t *ret_n)
{
	const struct mono now = pass_now(r);
	struct view_drain *rows;
	size_t most = 0, n = 0;

	for (const struct seen_vs *vs = r->observed.draining; vs; vs = vs->next_draining)
		if (service_is_asked(filter.service, vs->service))
			most += vs->n_draining;
	rows = arena_alloc(arena, most * sizeof(*rows));
	for (const struct seen_vs *vs = r->observed.draining; vs; vs = vs->next_draining)
		for (size_t i = 0; i < vs->n_rs; i++)
			if (is_under_way(r, vs, &vs->rs[i]) && passes(r, filter, vs->service, &vs->key, &vs->rs[i].key))
				rows[n++] = row_at(r, vs, &vs->rs[i], now, arena);
	*ret_n = n;
	return rows;
}

struct view_outcome *outcome_rows(const struct reconcile *r, struct drain_filter filter, struct arena *arena, size_t *ret_n)
{
	const struct mono now = pass_now(r);
	const size_t most = MIN(r->ended.n, PAST_DRAINS);
	struct view_outcome *rows = arena_alloc(arena, most * sizeof(*rows));
	size_t n = 0;

	for (size_t i = 0; i < most; i++) {
		const struct past_drain *p = &r->ended.list[(r->ended.n - 1 - i) % PAST_DRAINS];

		if (!passes(r, filter, p->service, &p->vs, &p->rs))
			continue;
		rows[n++] = (struct view_outcome){
			.vs = p->vs,
			.rs = p->rs,
			.service = arena_strdup(arena, p->service ? p->service : ""),
			.outcome = drain_outcome_word(p->outcome),
			.ago_ms = now.ms - p->ended.ms,
			.took_ms = p->took_ms,
			.cut = p->cut,
			.notified = p->notified,
			.by_checks = p->by_checks,
		};
	}
	*ret_n = n;
	return rows;
}
