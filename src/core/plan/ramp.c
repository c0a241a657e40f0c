/* A ramp begins when a backend is to get a weight above 0 beside others that have one. Nothing is written down: after a restart,
 * the kernel's weights say how far each ramp was, so at most one step is repeated. Each step restarts the rotation of wrr at the
 * newest backend, which may get one extra connection. Each step also replans the whole virtual server. */
#include "core/plan/ramp.h"

#include "core/plan/unsettled.h"

/* What is the same for all backends of one virtual server. */
struct survey {
	const struct seen_vs *vs;
	const struct wanted_vs *w;
	struct weights weights;
	struct mono now;
	bool any_serves; /* one that serves in the kernel is to go on */
	bool resume;     /* this process has not seen the virtual server before, and its backends are at different steps */
};

/* The kernel's weight for this pod; a second entry exists after a change of sluice/forwarding. */
static uint16_t weight_in_kernel(const struct seen_vs *vs, const struct wanted_rs *want)
{
	struct rs_key key = want->key;

	for (key.second = 0; key.second < 2; key.second++) {
		const struct seen_rs *rs = seen_rs_find(vs, &key);

		if (rs && rs->attrs.weight && (!rs->uid || !want->uid || rs->uid == want->uid))
			return rs->attrs.weight;
	}
	return 0;
}

static uint8_t step_of_weight(uint16_t weight, uint16_t full)
{
	const unsigned step = ((weight + 1u) * RAMP_STEPS - 1) / full;

	return (uint8_t)(step < 1 ? 1 : step > RAMP_STEPS ? RAMP_STEPS : step);
}

/* From the beginning of the ramp to that of the step. */
static int64_t ms_to_step(const struct survey *s, unsigned step)
{
	return ((int64_t)s->w->slow_start_ms * (step - 1) + RAMP_STEPS - 2) / (RAMP_STEPS - 1);
}

/* Equal steps are no ramp: such are the weights from before the Service had a slow start. */
static void look(struct survey *s, bool first)
{
	uint8_t last = 0;

	for (const struct wanted_rs *want = s->w->rs; want && want < s->w->rs + s->w->n_rs; want++) {
		const uint16_t weight = weight_in_kernel(s->vs, want);

		if (!weight || !weight_wanted(&s->weights, want).value)
			continue;
		s->any_serves = true;
		if (!first)
			return;
		s->resume = s->resume || (last && last != step_of_weight(weight, want->weight));
		last = step_of_weight(weight, want->weight);
	}
}

/* False: it needs no entry. */
static bool ramp_of(const struct survey *s, const struct wanted_rs *want, struct ramp *ret)
{
	const struct ramp *old = ramps_find(s->weights.ramps, &want->key);
	const struct weight weight = weight_wanted(&s->weights, want);
	const uint16_t has = weight_in_kernel(s->vs, want);
	const bool rising = old && old->step < RAMP_STEPS;
	int64_t steps;

	*ret = (struct ramp){ want->key, want->uid, 1, s->now };
	if (weight.why == WEIGHT_PASSIVE) { /* the active director keeps it warm */
		ret->step = RAMP_STEPS;
		return true;
	}
	if (!weight.value && weight.why != WEIGHT_UNCHECKED)
		return false;
	if (!has) {
		if (!s->any_serves || (old && !rising && old->uid == want->uid))
			ret->step = RAMP_STEPS;
		return weight.value || ret->step == RAMP_STEPS;
	}
	if (!rising && !s->resume)
		return false;
	ret->since = rising ? old->since : (struct mono){ s->now.ms - ms_to_step(s, step_of_weight(has, want->weight)) };
	steps = (s->now.ms - ret->since.ms) * (RAMP_STEPS - 1) / s->w->slow_start_ms;
	ret->step = (uint8_t)(1 + steps);
	return 1 + steps < RAMP_STEPS;
}

static void update_vs(struct weight_overrides *overrides, const struct wanted *wanted, const struct seen_vs *vs, struct mono now)
{
	struct ramps *ramps = slow_starts_find(&overrides->slow_starts, &vs->key);
	struct ramps renewed = { .vs = vs->key, .next = MONO_NEVER };
	struct survey s = { .vs = vs, .w = wanted_find(wanted, &vs->key, NULL), .now = now };
	CLEANUP(unsettled_fini) struct unsettled unsettled = { 0 };
	struct ramp ramp;

	if (!s.w || !s.w->slow_start_ms) {
		slow_starts_remove(&overrides->slow_starts, ramps);
		return;
	}
	if (vs->stale || (vs->present && !vs->ours)) {
		if (ramps)
			ramps->next = MONO_NEVER; /* it is not planned either, and comes here again before it is */
		return;
	}
	s.weights = weights_of(overrides, vs->service, s.w);
	look(&s, !ramps);
	unsettled_find(vs, s.w, &s.weights, &unsettled);
	for (size_t i = 0; i < unsettled.wanted.n; i++) {
		if (!ramp_of(&s, unsettled.wanted.v[i], &ramp))
			continue;
		*vec_push(&renewed.list) = ramp;
		if (ramp.step < RAMP_STEPS)
			renewed.next = mono_min(renewed.next, mono_after(ramp.since, ms_to_step(&s, ramp.step + 1u)));
	}
	ramps = ramps ? ramps : slow_starts_add(&overrides->slow_starts, &vs->key);
	free(ramps->list.v);
	*ramps = renewed;
	overrides->slow_starts.any_rises = overrides->slow_starts.any_rises || mono_set(renewed.next);
}

struct mono ramps_update(struct weight_overrides *overrides, const struct wanted *wanted, struct observed *observed,
			 struct mono now)
{
	struct slow_starts *all = &overrides->slow_starts;
	struct mono next = MONO_NEVER;
	const struct ramps *ramps;

	if (all->any_rises)
		MAP_EACH(&all->vss, ramps)
			if (mono_reached(ramps->next, now))
				observed_dirty(observed, observed_vs_get(observed, &ramps->vs));
	for (const struct seen_vs *vs = observed->dirty_vss; vs; vs = vs->next_dirty)
		update_vs(overrides, wanted, vs, now);
	if (all->any_rises)
		MAP_EACH(&all->vss, ramps)
			next = mono_min(next, ramps->next);
	all->any_rises = mono_set(next);
	return next;
}
