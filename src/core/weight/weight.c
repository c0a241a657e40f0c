/* The one place that decides the weight of a real server. */
#include "core/weight/weight.h"

static bool has_turn(const struct weights *weights, const struct wanted_rs *rs)
{
	return rs->backup == weights->on_backups;
}

static uint16_t part_of(uint16_t full, uint8_t step)
{
	const unsigned part = (unsigned)full * step / RAMP_STEPS;

	return part ? (uint16_t)part : 1;
}

/* The first case that applies wins. want NULL: no Service is known to want it. */
static struct weight decide(const struct weights *weights, const struct rs_key *rs, const struct wanted_rs *want, bool held)
{
	const struct operator_drains *drains = &weights->overrides->drains;
	const struct operator_drain *by_operator = drains->list.n ? operator_drains_find(drains, weights->service, rs) : NULL;
	const struct ramp *ramp;

	if (!want && !held)
		return (struct weight){ 0, WEIGHT_LEAVING, by_operator };
	if (by_operator)
		return (struct weight){ 0, WEIGHT_DRAINED, by_operator };
	if (!want)
		return (struct weight){ 1, WEIGHT_HELD, NULL };
	if (want->own) /* the active director decides whether it gets connections */
		return (struct weight){ want->weight, WEIGHT_WANTED, NULL };
	if (want->backup && !weights->on_backups)
		return (struct weight){ 0, WEIGHT_STANDBY, NULL };
	if (!want->backup && weights->unchecked && failing_among(weights->unchecked, rs))
		return (struct weight){ 0, WEIGHT_UNCHECKED, NULL };
	if (weights->failing && failing_among(weights->failing, rs) &&
	    (weights->overrides->failing.refuse || !weights->all_fail || !has_turn(weights, want)))
		return (struct weight){ 0, WEIGHT_FAILING, NULL };
	if (want->ejected && (!weights->all_ejected || !has_turn(weights, want)))
		return (struct weight){ 0, WEIGHT_EJECTED, NULL };
	if (weights->vs && weights->vs->role == ROLE_STANDBY_SERVER)
		return (struct weight){ 0, WEIGHT_PASSIVE, NULL };
	if (weights->ramps && (ramp = ramps_find(weights->ramps, rs)) && ramp->step < RAMP_STEPS)
		return (struct weight){ part_of(want->weight, ramp->step), WEIGHT_RISING, NULL };
	return (struct weight){ want->weight, want->backup ? WEIGHT_BACKUP : WEIGHT_WANTED, NULL };
}

struct weight weight_wanted(const struct weights *weights, const struct wanted_rs *rs)
{
	return decide(weights, &rs->key, rs, false);
}

struct weight weight_unwanted(const struct weights *weights, const struct rs_key *rs, bool held)
{
	return decide(weights, rs, NULL, held);
}

const struct weight_note *weight_note(enum weight_reason why, bool in_service)
{
	static const struct weight_note notes[WEIGHT_LEAVING + 1] = {
		[WEIGHT_BACKUP] = { "backup", "is a backup, and no other backend serves" },
		[WEIGHT_RISING] = { "slow-start", "is new or back, and its weight still rises" },
		[WEIGHT_UNCHECKED] = { "unchecked", "is new, and waits for its first health check" },
		[WEIGHT_PASSIVE] = { "passive", "is not used while this node is the standby, because the node is a backend too" },
		[WEIGHT_STANDBY] = { "standby", "is a backup, and another backend serves" },
	};

	if (why == WEIGHT_BACKUP && !in_service)
		why = WEIGHT_STANDBY;
	return notes[why].word ? &notes[why] : NULL;
}

bool weight_keeps_flows(const struct weights *weights, const struct rs_key *rs)
{
	return weights->vs && serving_has(weights->vs->serving, rs) && !failing_among(weights->failing, rs);
}

bool weights_have_notes(const struct wanted_vs *vs)
{
	return vs->any_backup || vs->check_first || vs->slow_start_ms || vs->role == ROLE_STANDBY_SERVER;
}

static bool any_serves(const struct weights *weights)
{
	for (size_t i = 0; i < weights->vs->n_rs; i++)
		if (weight_wanted(weights, &weights->vs->rs[i]).value)
			return true;
	return false;
}

/* Does no backend serve, and at least one whose turn it is for this reason? */
static bool none_serves(const struct weights *weights, enum weight_reason why)
{
	bool any = false;

	for (size_t i = 0; i < weights->vs->n_rs; i++) {
		const struct weight weight = weight_wanted(weights, &weights->vs->rs[i]);

		if (weight.value)
			return false;
		any = any || (weight.why == why && has_turn(weights, &weights->vs->rs[i]));
	}
	return any;
}

/* Gives the turn to the backups or to the others, and keeps those in service if all of them fail. */
static struct weights with_turn(struct weights weights, bool on_backups)
{
	weights.on_backups = on_backups;
	weights.all_fail = weights.failing && none_serves(&weights, WEIGHT_FAILING) && !none_serves(&weights, WEIGHT_EJECTED);
	weights.all_ejected = weights.vs->any_ejected && none_serves(&weights, WEIGHT_EJECTED);
	return weights;
}

/* Backups that fail their checks still come before other backends that do: a server that says "sorry" is likely to give a check
 * the same answer. Ejected backups come last. */
struct weights weights_of(const struct weight_overrides *overrides, const char *service, const struct wanted_vs *vs)
{
	static const struct weight_overrides none;
	struct weights plain = { .overrides = overrides ? overrides : &none, .service = service, .vs = vs }, backups, others;

	plain.failing = failing_of(&plain.overrides->failing, service);
	plain.unchecked = failing_of(&plain.overrides->unchecked, service);
	if (vs && vs->slow_start_ms)
		plain.ramps = slow_starts_find(&plain.overrides->slow_starts, &vs->key);
	if (!vs || (vs->any_backup && any_serves(&plain)))
		return plain;
	others = with_turn(plain, false);
	if (!vs->any_backup)
		return others;
	backups = with_turn(plain, true);
	return any_serves(&others) && (backups.all_ejected || !any_serves(&backups)) ? others : backups;
}

void weight_overrides_fini(struct weight_overrides *overrides)
{
	free(overrides->drains.list.v);
	failing_fini(&overrides->failing);
	failing_fini(&overrides->unchecked);
	slow_starts_fini(&overrides->slow_starts);
}

/* Would this backup serve if it were its turn? */
static bool stands_by(const struct weights *weights, const struct wanted_rs *rs, struct weight weight)
{
	return weight.why == WEIGHT_STANDBY && !rs->ejected &&
	       !(weights->overrides->failing.refuse && failing_among(weights->failing, &rs->key));
}

struct effect_count {
	const struct weight_overrides *overrides;
	const struct backend *backend;
	struct drain_effect effect;
};

static void add_effect(void *ctx, const struct wanted_vs *vs, const char *service)
{
	struct effect_count *r = ctx;
	const struct weights weights = weights_of(r->overrides, service, vs);
	size_t hit = 0, taken = 0, left = 0;

	for (size_t i = 0; i < vs->n_rs; i++) {
		bool included = backend_is(r->backend, service, &vs->rs[i].key);
		const struct weight weight = weight_wanted(&weights, &vs->rs[i]);

		hit += included;
		taken += included && weight.value;
		left += !included && (weight.value || stands_by(&weights, &vs->rs[i], weight));
	}
	r->effect.vss += hit > 0;
	if (!taken || left)
		return;
	if (!r->effect.emptied++ || vs_cmp(&vs->key, &r->effect.first) < 0) {
		r->effect.first = vs->key;
		r->effect.service = service;
	}
}

struct drain_effect operator_drain_effect(const struct weight_overrides *overrides, const struct backend *backend,
					  const struct wanted *wanted)
{
	struct effect_count r = { overrides, backend, { 0 } };

	wanted_each(wanted, add_effect, &r);
	return r.effect;
}
