/* sluice/health-check-first: finds the backends that are new, and have to wait for a check. checks_result() ends the wait.
 * On a director, the servers that they replace stay wanted until then. */
#include "reconcile/health/detectors.h"

#include "core/plan/observed.h"
#include "core/wanted/backends.h"
#include "core/wanted/wanted.h"
#include "core/weight/weight.h"

#include <string.h>
#include <sys/param.h>

/* The two versions of a Service. */
struct comparison {
	struct detectors *d;
	const char *service;
	const struct compiled *was, *now;
	bool any_begins;
	bool asks_all; /* also those that are not new */
};

bool first_checks_apply(const struct compiled *compiled)
{
	for (size_t i = 0; compiled && compiled->checked && i < compiled->n_vss; i++)
		if (compiled->vss[i].check_first)
			return true;
	return false;
}

/* A virtual server whose real servers are not read yet may have it in service, and must not lose it. */
static bool may_serve(const struct wanted_vs *w, const struct seen_vs *vs, struct rs_key key)
{
	if (w->role == ROLE_STANDBY_SERVER && seen_rs_find(vs, &key)) /* its weight is 0 even if it works */
		return true;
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

		if (vs && may_serve(w, vs, rs->key))
			return false;
	}
	return true;
}

static void end_wait(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	const struct comparison *c = ctx;

	if (!backends_find(c->now, &rs->key) && verdict_waits(verdicts_check(c->d->verdicts, c->service, &rs->key)))
		(void)verdicts_set_check(c->d->verdicts, c->service, &rs->key, VERDICT_PASSES, MONO_NEVER);
}

static struct check check_at(const struct compiled *version, uint16_t port)
{
	struct check check = version->checked->check;

	check.port = check.port ? check.port : port;
	return check;
}

/* An edit between single ports and a mark or `all` changes a server's port, to 0 or from 0. A result of the very same check goes
 * with it. Returns false if there is none. */
static bool takes_former_verdict(const struct comparison *c, const struct wanted_vs *vs, const struct rs_key *rs)
{
	const struct checked *was = c->was && !compiled_find(c->was, &vs->key) ? c->was->checked : NULL;
	const struct check check = check_at(c->now, rs->port);

	for (size_t i = 0; was && i < was->n && (!rs->port || !was->ports[i].port); i++) {
		const struct rs_key former = { .ip = rs->ip, .port = was->ports[i].port };
		const struct check former_check = check_at(c->was, former.port);
		const enum check_verdict verdict = verdicts_check(c->d->verdicts, c->service, &former);

		if (!wanted_vs_find(&c->was->vss[was->ports[i].vs], &former) || !check_equal(&former_check, &check))
			continue;
		if (verdict == VERDICT_FAILS)
			checks_assume_failure(c->d, c->service, rs);
		return !verdict_waits(verdict);
	}
	return false;
}

static int rs_order(const void *a, const void *b)
{
	return rs_cmp(&((const struct wanted_rs *)a)->key, &((const struct wanted_rs *)b)->key);
}

/* Did it pass at all its ports before such an edit? Then another check takes it out only by failing, as after any other edit. */
static bool passed_in_former_form(const struct comparison *c, const struct wanted_vs *vs, const struct rs_key *rs)
{
	const struct wanted_rs any_port = { .key.ip = rs->ip };
	bool found = false;

	if (!c->was || vs->primary || compiled_find(c->was, &vs->key) || (rs->port && !backends_find(c->was, &any_port.key)))
		return false;
	for (const struct wanted_vs *w = c->was->vss; w && w < c->was->vss + c->was->n_vss; w++)
		for (size_t i = sorted_place(&any_port, w->rs, w->n_rs, sizeof(*w->rs), rs_order);
		     i < w->n_rs && ip_equal(&w->rs[i].key.ip, &rs->ip); i++) {
			if (verdicts_check(c->d->verdicts, c->service, &w->rs[i].key) != VERDICT_PASSES)
				return false;
			found = true;
		}
	return found;
}

static void begin_wait(void *ctx, const struct wanted_vs *vs, const struct wanted_rs *rs)
{
	struct comparison *c = ctx;

	if (verdicts_check(c->d->verdicts, c->service, &rs->key) != VERDICT_PASSES)
		return;
	if (!c->asks_all && !backends_find(c->was, &rs->key) &&
	    (takes_former_verdict(c, vs, &rs->key) || passed_in_former_form(c, vs, &rs->key)))
		return;
	if ((!rs->backup || vs->primary) && (c->asks_all || is_new(c, rs)))
		c->any_begins |= verdicts_set_check(c->d->verdicts, c->service, &rs->key, VERDICT_UNCHECKED, detectors_now(c->d));
}

/* In the kernel, at the virtual server that has the most. */
static size_t most_in_service(const struct comparison *c)
{
	size_t most = 0;

	for (size_t i = 0; i < c->now->n_vss; i++) {
		const struct seen_vs *vs = observed_vs(c->d->observed, &c->now->vss[i].key);
		size_t n = 0;

		for (size_t k = 0; vs && k < vs->n_rs; k++)
			n += vs->rs[k].attrs.weight > 0;
		most = MAX(most, n);
	}
	return most;
}

/* What a server has passed before its Service got `primary` says nothing about its role. At a start, only the kernel tells. */
static bool lacks_roles(const struct comparison *c)
{
	if (!compiled_has_primary(c->now))
		return false;
	return c->was ? !compiled_has_primary(c->was) : most_in_service(c) > 1;
}

bool first_checks_compare(struct detectors *d, const char *service, const struct compiled *was, const struct compiled *now)
{
	struct comparison c = { d, service, was, first_checks_apply(now) ? now : NULL, .any_begins = false };
	const struct service_verdicts *of = verdicts_of(d->verdicts, service);
	const bool any_waited = of && of->n_unchecked;

	c.asks_all = lacks_roles(&c);
	backends_each_beyond(c.now, c.asks_all ? NULL : was, begin_wait, &c);
	if (c.any_begins && d->facts->from_files)
		verdicts_set_backups_wait(d->verdicts, service, most_in_service(&c) == 0);
	if (any_waited)
		backends_each_beyond(was, c.now, end_wait, &c);
	return c.any_begins;
}

bool first_checks_not_run(struct detectors *d, const char *service, const struct rs_key *rs)
{
	if (!d->facts->from_files || verdicts_check(d->verdicts, service, rs) != VERDICT_UNCHECKED)
		return false;
	(void)verdicts_set_check(d->verdicts, service, rs, VERDICT_NOT_RUN, detectors_now(d));
	detectors_changed(d, service, rs, false);
	return true;
}

/* A backup may only say "sorry", so it does not count. */
static bool holds_clients(const struct weights *weights)
{
	bool awaits = false;

	for (size_t i = 0; i < weights->vs->n_rs; i++) {
		const struct wanted_rs *rs = &weights->vs->rs[i];
		const struct weight weight = weight_wanted(weights, rs);

		if (!rs->backup && (weight.value || weight.why == WEIGHT_PASSIVE))
			return false;
		if (weight.why == WEIGHT_UNCHECKED && verdict_find(weights->verdicts, &rs->key)->check == VERDICT_UNCHECKED)
			awaits = true;
	}
	return awaits;
}

bool first_checks_hold_clients(const struct detectors *d, const struct weight_overrides *overrides)
{
	const struct service_verdicts *of;

	if (!d->facts->from_files)
		return false;
	MAP_EACH(&d->verdicts->services, of) {
		const struct compiled *compiled = of->n_unchecked ? wanted_compiled(d->wanted, of->name) : NULL;

		for (size_t i = 0; compiled && i < compiled->n_vss; i++) {
			const struct weights weights = weights_of(overrides, of->name, &compiled->vss[i]);

			if (holds_clients(&weights))
				return true;
		}
	}
	return false;
}

/* What the servers that a virtual server wants can do, without backups and operator drains. The best one counts. */
enum successors { SUCCESSORS_NONE, SUCCESSORS_FAIL, SUCCESSORS_WAIT, SUCCESSORS_PASS };

static enum successors successors_of(const struct comparison *c, const struct wanted_vs *w)
{
	enum successors best = SUCCESSORS_NONE;

	for (const struct wanted_rs *rs = w->rs; rs && rs < w->rs + w->n_rs; rs++) {
		const enum check_verdict verdict = verdicts_check(c->d->verdicts, c->service, &rs->key);

		if (rs->backup || operator_drains_find(c->d->facts->drains, c->service, &rs->key))
			continue;
		if (verdict == VERDICT_PASSES && !is_new(c, rs))
			return SUCCESSORS_PASS;
		best = MAX(best, verdict == VERDICT_FAILS ? SUCCESSORS_FAIL : SUCCESSORS_WAIT);
	}
	return best;
}

/* An operator may remove the only server that passes. It then goes, unless the others have yet to be checked. */
static bool stays(const struct comparison *c, const struct wanted_vs *w, const struct seen_rs *rs, enum successors successors)
{
	const struct rs_key backend = rs_first(&rs->key);
	const struct wanted_rs *old = backends_find(c->was, &backend);
	const bool stood_in = old ? old->stand_in : !rs->listed; /* one from an earlier run may have */

	if (!rs->attrs.weight || wanted_vs_find(w, &rs->key) || (old && old->backup))
		return false;
	if (!forwarding_equal(&rs->attrs.forwarding, &w->forwarding))
		return false;
	if (successors == SUCCESSORS_WAIT)
		return old || stood_in;
	return stood_in && verdicts_check(c->d->verdicts, c->service, &backend) != VERDICT_FAILS;
}

/* Returns whether it has added any. */
static bool keep_replaced(const struct comparison *c, struct wanted_vs *w, struct arena *arena)
{
	const struct seen_vs *vs = observed_vs(c->d->observed, &w->key);
	const enum successors successors = vs && vs->ours ? successors_of(c, w) : SUCCESSORS_NONE;
	struct wanted_rs *all;
	size_t n = w->n_rs;

	if (successors == SUCCESSORS_NONE || successors == SUCCESSORS_PASS)
		return false;
	all = arena_alloc(arena, (w->n_rs + vs->n_rs) * sizeof(*all));
	memcpy(all, w->rs, w->n_rs * sizeof(*all));
	for (const struct seen_rs *rs = vs->rs; rs && rs < vs->rs + vs->n_rs; rs++)
		if (stays(c, w, rs, successors))
			all[n++] = (struct wanted_rs){ .key = rs_first(&rs->key), .weight = rs->attrs.weight, .stand_in = true };
	if (n == w->n_rs)
		return false;
	qsort(all, n, sizeof(*all), rs_order);
	w->rs = all;
	w->n_rs = (uint32_t)n;
	w->any_stand_in = true;
	return true;
}

void first_checks_keep_replaced(struct detectors *d, const char *service, const struct compiled *was, struct compiled *now)
{
	const struct comparison c = { d, service, was, now, .any_begins = false };
	bool any = false;

	if (!d->started || !d->makes_checks || !d->facts->from_files || !first_checks_apply(now) || now->unread)
		return;
	for (size_t i = 0; i < now->n_vss; i++)
		any |= keep_replaced(&c, &now->vss[i], now->arena);
	if (!any)
		return;
	now->fitness_counts = true; /* so each verdict compiles it again */
	now->checked = checked_new(now, &now->checked->check);
}
