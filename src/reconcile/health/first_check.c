/* sluice/health-check-first: finds the backends that are new, and have to wait for a check. checks_result() ends the wait. */
#include "reconcile/health/detectors.h"

#include "core/plan/observed.h"
#include "core/wanted/backends.h"

/* The two versions of a Service. */
struct comparison {
	struct detectors *d;
	const char *service;
	const struct compiled *was, *now;
	bool any_begins;
};

static bool asks_for_it(const struct compiled *compiled)
{
	for (size_t i = 0; compiled && compiled->checked && i < compiled->n_vss; i++)
		if (compiled->vss[i].check_first)
			return true;
	return false;
}

/* A virtual server whose real servers are not read yet may have it in service, and must not lose it. */
static bool may_serve(const struct seen_vs *vs, struct rs_key key)
{
	return seen_vs_gives_weight(vs, key) || (vs->present && !vs->known);
}

/* The Service did not want it, and no earlier run or other program has it in service. Or another pod has its address. */
static bool is_new(const struct comparison *c, const struct wanted_rs *rs)
{
	const struct wanted_rs *old = backends_find(c->was, &rs->key);
	const struct wanted_vs *w;

	if (old)
		return old->uid && rs->uid && old->uid != rs->uid;
	for (size_t at = 0; (w = backends_next_vs(c->now, &rs->key, &at));) {
		const struct seen_vs *vs = observed_vs(c->d->observed, &w->key);

		if (vs && may_serve(vs, rs->key))
			return false;
	}
	return true;
}

static void end_wait(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	const struct comparison *c = ctx;

	if (!backends_find(c->now, &rs->key) && verdicts_check(c->d->verdicts, c->service, &rs->key) == VERDICT_UNCHECKED)
		(void)verdicts_set_check(c->d->verdicts, c->service, &rs->key, VERDICT_PASSES, MONO_NEVER);
}

static void begin_wait(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	struct comparison *c = ctx;

	if (!rs->backup && verdicts_check(c->d->verdicts, c->service, &rs->key) == VERDICT_PASSES && is_new(c, rs))
		c->any_begins |= verdicts_set_check(c->d->verdicts, c->service, &rs->key, VERDICT_UNCHECKED, detectors_now(c->d));
}

bool first_checks_compare(struct detectors *d, const char *service, const struct compiled *was, const struct compiled *now)
{
	struct comparison c = { d, service, was, asks_for_it(now) ? now : NULL, false };
	const struct service_verdicts *of = verdicts_of(d->verdicts, service);

	if (of && of->n_unchecked)
		backends_each_beyond(was, c.now, end_wait, &c);
	backends_each_beyond(c.now, was, begin_wait, &c);
	return c.any_begins;
}
