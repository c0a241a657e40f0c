/* Proves that a draining real server has only closed connections, for drains that a wait or a view has asked about.
 *
 * 1. A walk of conntrack begins its census (core/drain/census.h).
 * 2. After each count, the open connections are fetched by tuple.
 * 3. When none is left, a read of the IPVS table confirms that. One read serves all drains, and runs beside the walks.
 *
 * For SCTP, and if that table is too large, walks alone have to account for every connection that IPVS counts. */
#include "reconcile/observer/watch.h"

#include <sys/param.h>

#define FETCHES_PER_STEP 200
#define FETCH_SHARE 50       /* fetches take a fiftieth of a CPU, ... */
#define FETCH_BURST_MS 25000 /* ... and may use the share of this much time in advance */
#define REREAD_PAUSE 4       /* times the cost of a read that has found an open connection */
#define YIELD_MS 100         /* a read pauses for changes, but no longer than this */
#define TIDY_MS 5000         /* a drain that has ended is not counted again */

static enum drain_interest interest_in(const struct seen_vs *vs, const struct seen_rs *rs)
{
	return vs->policy.until == UNTIL_IGNORE_TIME_WAIT && !rs->active ? INTEREST_WAIT : rs->drain->interest;
}

static bool needs_proof(const struct seen_vs *vs, const struct seen_rs *rs)
{
	if (rs->drain->sessions) /* new connections may still arrive */
		return false;
	return rs->drain->on && !rs->drain->only_closed && rs->active + rs->inactive && vs->key.proto != PROTO_UDP &&
	       vs->policy.until != UNTIL_EMPTY;
}

/* Resolves the watch. False: it has no census, or one from before the weight last became 0. */
static bool has_census(const struct observer *o, struct watch *w)
{
	return w->closing.phase != CLOSING_NONE && watch_resolve(o, w) && needs_proof(w->seen_vs, w->seen_rs) &&
	       w->seen_rs->drain->zeroed_at.ms == w->closing.zeroed_at.ms;
}

void closing_forget(struct watch *w)
{
	census_fini(&w->closing.census);
	w->closing = (struct closing){ 0 };
}

static void begin_fetches(struct watch *w)
{
	w->closing.phase = CLOSING_FETCHES;
	w->closing.fetch_at = 0;
	w->closing.active_at_fetch = w->seen_rs->active;
}

/* An established connection cannot close without a change of the count. A halving of that is worth fetches beyond the budget:
 * all of those together cost twice the first. */
static bool needs_fetches(const struct observer *o, const struct closing *c, uint32_t active)
{
	const uint32_t open = c->census.n[CENSUS_OPEN];

	if (active == c->active_at_fetch && open && open <= active && open == c->census.active[CENSUS_OPEN])
		return false;
	if (active < c->active_at_fetch && active <= c->active_at_fetch / 2)
		return true;
	return o->closing.fetches_paid_at.ms - FETCH_BURST_MS <= o->now.ms;
}

static void after_count(struct observer *o, struct watch *w)
{
	w->closing.counted_since_read = true;
	w->closing.disproved = w->closing.disproved || w->closing.reported; /* or the count would have ended the census */
	w->closing.reported = false;
	if (w->closing.phase == CLOSING_IDLE && needs_fetches(o, &w->closing, w->seen_rs->active))
		begin_fetches(w);
	o->closing.due = o->now;
}

void closing_check(struct observer *o, const struct seen_vs *vs, const struct seen_rs *rs)
{
	struct drain *drain = rs->drain;
	struct watch *w = watch_find(o, &vs->key, &rs->key);
	const enum drain_interest interest = interest_in(vs, rs);

	if (!needs_proof(vs, rs) || drain->counted_at.ms <= drain->zeroed_at.ms)
		return;
	if (forwarding_is_direct(&rs->attrs.forwarding)) {
		drain->progress.hold = HOLD_DIRECT;
	} else if (vs_is_wide(&vs->key)) {
		drain->progress.hold = HOLD_WIDE;
	} else if (!o->wire) {
		drain->progress.hold = HOLD_UNTRACKED;
	} else if (w && has_census(o, w)) {
		after_count(o, w);
		if (drain->progress.hold == HOLD_LARGE_TABLE && !rs->active)
			watch_want(o, &vs->key, &rs->key, JOB_CLOSED);
	} else if (vs->key.proto == PROTO_TCP && drain->progress.hold != HOLD_UNTRACKED) {
		if (interest != INTEREST_NONE)
			watch_want(o, &vs->key, &rs->key, JOB_CLOSED);
	} else if (interest == INTEREST_WAIT && !rs->active) {
		watch_want(o, &vs->key, &rs->key, JOB_CLOSED);
	} else if (vs->key.proto != PROTO_TCP) {
		drain->progress.hold = HOLD_UNCHECKED;
	}
}

static void report_closed(struct observer *o, const struct watch *w, uint32_t all, uint32_t active)
{
	drain_all_closed(w->seen_rs->drain, all, active, w->seen_vs->policy.until == UNTIL_IGNORE_TIME_WAIT, o->now);
	observed_dirty(o->observed, w->seen_vs);
}

/* ---- the walk of conntrack ---- */

void closing_walk_begin(const struct observer *o, struct watch *w)
{
	if (!watch_resolve(o, w) || !w->seen_rs->drain->on || w->seen_rs->drain->counted_at.ms <= w->seen_rs->drain->zeroed_at.ms)
		return;
	w->tally.counted = w->seen_rs->active + w->seen_rs->inactive;
	if (w->vs.proto != PROTO_TCP || has_census(o, w))
		return;
	closing_forget(w);
	w->closing.phase = CLOSING_WALK;
	w->closing.zeroed_at = w->seen_rs->drain->zeroed_at;
	w->closing.counted = w->tally.counted;
	w->closing.active_at_fetch = w->seen_rs->active;
}

void closing_walk_note(const struct observer *o, struct watch *w, const struct flow *flow)
{
	w->tally.proved += w->vs.proto == PROTO_TCP ? census_closed_without_row(flow) : flow_is_closed(flow);
	if (w->closing.phase != CLOSING_NONE)
		census_note(&w->closing.census, flow, flow, NULL, o->now);
}

void closing_walk_end(struct observer *o, struct watch *w, bool complete)
{
	struct drain *drain = w->seen_rs->drain;
	const struct tally *t = &w->tally;

	if (!complete) {
		closing_forget(w);
		drain->progress = (struct drain_progress){ .hold = HOLD_UNTRACKED };
		drain->has_census = false;
	} else if (w->closing.phase == CLOSING_WALK) {
		w->closing.phase = CLOSING_IDLE;
		w->closing.counted_since_read = true;
	} else if (w->vs.proto != PROTO_TCP || drain->progress.hold == HOLD_LARGE_TABLE) {
		if (t->counted && t->proved >= t->counted && t->proved == t->open + t->closed && !census_open(&w->closing.census))
			report_closed(o, w, t->counted, 0);
	}
}

/* ---- fetches ---- */

static void fetch(struct observer *o, struct watch *w, const struct flow *client, const struct flow *row)
{
	struct connection c = { w->vs, rs_first(&w->rs), *client };

	census_note(&w->closing.census, client, o->wire->v->fetch(o->wire, &c) ? &c.flow : NULL, row, o->now);
}

static void continue_fetches(struct observer *o, struct watch *w, size_t *fetches_left)
{
	const int64_t began_us = mono_cpu_us();
	struct mono *paid_at = &o->closing.fetches_paid_at;
	struct flow client;

	for (; *fetches_left && census_next_to_fetch(&w->closing.census, &w->closing.fetch_at, &client); --*fetches_left)
		fetch(o, w, &client, NULL);
	if (*fetches_left)
		w->closing.phase = CLOSING_IDLE;
	paid_at->ms = MAX(paid_at->ms, o->now.ms) + (mono_cpu_us() - began_us) * FETCH_SHARE / 1000;
}

/* ---- the read of IPVS ---- */

/* Goes by the counts of the last audit. */
uint64_t closing_count_entries(struct observer *o)
{
	const struct seen_vs *vs;

	if (!mono_reached(o->closing.recount_at, o->now))
		return o->closing.entries;
	o->closing.entries = 0;
	o->closing.recount_at = mono_after(o->now, TIDY_MS);
	MAP_EACH(&o->observed->vss, vs)
		for (size_t i = 0; i < vs->n_rs; i++)
			o->closing.entries += (uint64_t)vs->rs[i].active + vs->rs[i].inactive;
	return o->closing.entries;
}

static bool is_proved(const struct closing *c)
{
	return census_all_closed(&c->census, c->counted) && !c->disproved;
}

static void take_row(void *ctx, const struct connection *c)
{
	struct observer *o = ctx;

	for (struct watch *w = watch_first(o, &c->rs); w; w = w->next) {
		if (!w->closing.in_read || vs_cmp(&w->vs, &c->vs) != 0)
			continue;
		fetch(o, w, &c->flow, &c->flow);
		if (is_proved(&w->closing) && !w->closing.reported)
			o->closing.due = o->now;
	}
}

static void begin_read(struct observer *o)
{
	struct watch *w;

	read_budget_begin(&o->closing.budget);
	EACH_WATCH(o, w)
	{
		w->closing.in_read = w->closing.phase > CLOSING_WALK;
		w->closing.counted_since_read = false;
		w->closing.active_at_read = w->closing.in_read ? w->seen_rs->active : 0;
	}
}

static void end_read(struct observer *o, bool complete)
{
	struct watch *w;

	(void)o->wire->v->read_ipvs(o->wire, NULL, NULL);
	read_budget_charge(&o->closing.budget, o->now);
	o->closing.reads_for = INTEREST_NONE;
	o->closing.due = o->now;
	EACH_WATCH(o, w)
	{
		if (complete && w->closing.in_read && has_census(o, w)) {
			w->closing.census.reads++;
			w->closing.disproved = false;
			begin_fetches(w); /* of those that the read has missed */
		} else {
			w->closing.active_at_read = 0;
		}
		w->closing.in_read = false;
	}
}

static void continue_read(struct observer *o)
{
	const int64_t began_us = mono_cpu_us();
	const int rows = o->wire->v->read_ipvs(o->wire, take_row, o);
	struct read_budget *budget = &o->closing.budget;

	read_budget_note(budget, (struct read_cost){ (uint64_t)MAX(rows, 0), mono_cpu_us() - began_us });
	o->closing.yields_until = mono_after(o->now, YIELD_MS);
	if (rows > 0 && read_budget_suffices(budget, o->closing.reads_for, closing_count_entries(o)))
		return;
	if (rows > 0)
		read_budget_give_up(budget, o->closing.reads_for, closing_count_entries(o), o->now);
	end_read(o, rows == 0);
}

/* Could a read end the wait? */
static bool needs_read(const struct observer *o, const struct watch *w)
{
	const struct closing *c = &w->closing;
	const struct read_budget *budget = &o->closing.budget;

	if (c->census.n[CENSUS_OPEN] || c->census.n[CENSUS_UNPROVABLE] || is_proved(c))
		return false;
	if (c->in_read || !c->census.n[CENSUS_OPEN_IN_IPVS])
		return true;
	if (c->census.active[CENSUS_OPEN_IN_IPVS] && c->active_at_read && c->active_at_read == w->seen_rs->active)
		return false;
	return o->now.ms >= budget->ended_at.ms + budget->read.us * REREAD_PAUSE / 1000;
}

/* ---- turns ---- */

/* Writes the census into its drain. Returns the interest with which it needs the running read, or else a new one. */
static enum drain_interest publish(struct observer *o, struct watch *w)
{
	const enum drain_interest interest = interest_in(w->seen_vs, w->seen_rs);
	struct drain *drain = w->seen_rs->drain;
	struct closing *c = &w->closing;

	drain->has_census = true;
	drain->progress.open = census_open(&c->census);
	drain->progress.half_closed = c->census.half_closed;
	drain->progress.hold = c->census.n[CENSUS_UNPROVABLE] ? HOLD_UNPROVABLE : HOLD_CHECKING;
	if (is_proved(c) && !c->reported) {
		report_closed(o, w, c->census.n[CENSUS_CLOSED], c->census.active[CENSUS_CLOSED]);
		c->reported = true;
	}
	if (!needs_read(o, w))
		return INTEREST_NONE;
	if (!read_budget_allows(&o->closing.budget, interest, closing_count_entries(o), o->now)) {
		drain->progress.hold = interest == INTEREST_WAIT ? HOLD_LARGE_TABLE : HOLD_UNCHECKED;
		return INTEREST_NONE;
	}
	if (o->closing.reads_for != INTEREST_NONE)
		return c->in_read ? interest : INTEREST_NONE;
	return c->phase == CLOSING_IDLE && c->counted_since_read ? interest : INTEREST_NONE;
}

static void attend(struct observer *o)
{
	enum drain_interest reads_for = INTEREST_NONE;
	size_t fetches_left = FETCHES_PER_STEP;
	struct watch *w;

	o->closing.due = MONO_NEVER;
	EACH_WATCH(o, w)
	{
		if (w->closing.phase != CLOSING_NONE && !has_census(o, w)) {
			closing_forget(w);
			o->due = o->now;
		}
		if (w->closing.phase == CLOSING_FETCHES && fetches_left)
			continue_fetches(o, w, &fetches_left);
		if (w->closing.phase > CLOSING_WALK) {
			const enum drain_interest interest = publish(o, w);

			reads_for = MAX(reads_for, interest);
			o->closing.due = mono_after(o->now, fetches_left ? TIDY_MS : 0);
		}
	}
	if (reads_for != INTEREST_NONE && o->closing.reads_for == INTEREST_NONE)
		begin_read(o);
	else if (reads_for == INTEREST_NONE && o->closing.reads_for != INTEREST_NONE)
		end_read(o, false);
	o->closing.reads_for = reads_for;
}

struct mono closing_advance(struct observer *o, bool busy)
{
	if (mono_reached(o->closing.due, o->now)) {
		attend(o);
		return o->now; /* a drain may need a plan */
	}
	if (o->closing.reads_for == INTEREST_NONE)
		return o->closing.due;
	if (!busy || mono_reached(o->closing.yields_until, o->now))
		continue_read(o);
	return o->now;
}
