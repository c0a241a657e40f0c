/* Raises the problems of Services. A Service is checked again when it was compiled, or when one of its virtual servers has
 * changed, so the cost follows the change. */
#include "reconcile/pass.h"

#include "base/text.h"
#include "core/model/model.h"
#include "core/status/refusal.h"

#include <stdio.h>
#include <string.h>

/* Names one of them, because a UDP backend that fails has no row in `sluice status`. NULL: none fails. owned: free() */
static char *failing_text(const struct weights *weights, const char *name)
{
	char first[RS_TEXT];
	size_t n = 0;

	for (size_t i = 0; i < weights->vs->n_rs; i++)
		if (weight_wanted(weights, &weights->vs->rs[i]).why == WEIGHT_FAILING && !n++)
			(void)rs_format(&weights->vs->rs[i].key, first);
	return n ? xfmt("%s: %zu of %u backends fail their health checks: %s%s", name, n, weights->vs->n_rs, first,
			n > 1 ? " and more" : "") : NULL;
}

/* The kernel decides: backends whose slice cannot be read keep the backups out, too. */
static bool backup_serves(const struct seen_vs *vs, const struct wanted_vs *w)
{
	for (size_t i = 0; i < vs->n_rs; i++) {
		const struct wanted_rs *want = vs->rs[i].attrs.weight ? wanted_vs_find(w, &vs->rs[i].key) : NULL;

		if (want && want->backup)
			return true;
	}
	return false;
}

/* Operations on it fail, or are not tried because the journal comes first. owned: free() */
static char *failure_text(const struct reconcile *r, const struct seen_vs *vs, const char *name, char **ret_advice)
{
	const struct problem *own = failure_find(r, FAILURE_VS, &vs->key), *journal = failure_find(r, FAILURE_JOURNAL, NULL);

	if (own || !journal)
		return own ? xstrdup(own->text) : NULL;
	*ret_advice = xstrdup(journal->advice);
	return xfmt("%s waits until the journal can be written", name);
}

static bool ejections_problem(const struct weights *weights, struct arena *arena, struct view_problem *ret)
{
	const struct wanted_vs *w = weights->vs;
	const struct wanted_rs *first = NULL;
	CLEANUP(free_p) char *text = NULL;
	char vs[VS_TEXT], rs[RS_TEXT];
	enum ejection cause = EJECTED_NOT;
	size_t n = 0;

	for (size_t i = 0; i < w->n_rs; i++) {
		const struct ejected *ejected = weight_ejection(weights, &w->rs[i].key);

		if (ejected && !n++) {
			first = &w->rs[i];
			cause = ejected->cause;
		}
	}
	if (!first && !weights_all_refuse(weights))
		return false;
	(void)vs_format(&w->key, vs);
	ret->kind = !first || weights->all_ejected ? PROBLEM_NONE_ANSWERS : PROBLEM_EJECTED;
	if (!first)
		text = xfmt("%s: its backends refuse connections", vs);
	else if (weights->all_ejected)
		text = xfmt("%s: no backend works, so none is ejected; %s %s", vs, rs_format(&first->key, rs),
			    ejection_text(cause));
	else
		text = xfmt("%s: %zu of %u backends %s ejected; %s %s", vs, n, w->n_rs, n == 1 ? "is" : "are",
			    rs_format(&first->key, rs), ejection_text(cause));
	ret->text = arena_strdup(arena, text);
	ret->advice = first ? problem_info(PROBLEM_EJECTED)->advice :
			      "does a program listen at their port? Start it, or correct the port in the EndpointSlice";
	return true;
}

bool problem_of_vs(const struct reconcile *r, const struct seen_vs *vs, const struct wanted_vs *w, const char *service,
		   struct arena *arena, struct view_problem *ret)
{
	const struct weights weights = weights_of(&r->overrides, service, w);
	CLEANUP(free_p) char *text = NULL, *advice = NULL;
	char name[VS_TEXT], command[VS_TEXT];

	*ret = (struct view_problem){ .object = service };
	(void)vs_format(&vs->key, name);
	if (vs->present && !vs->ours) {
		ret->kind = PROBLEM_FOREIGN;
		text = xfmt("virtual server %s belongs to another program and is not changed", name);
		advice = xfmt("%s %s", problem_info(ret->kind)->advice, vs_format_ipvsadm(&vs->key, command));
	} else if (((r->dry && !r->lists.partial) || !(vs->present && vs->served)) && refusal_is(&weights, &ret->kind)) {
		text = ret->kind != PROBLEM_NO_SLICE || !r->lists.partial ? refusal_sentence(&weights, ret->kind) :
			xstrdup("no EndpointSlice of it can be read: connections are refused");
	} else if (vs->present ? vs->no_sched && !vs_attrs_equal(&vs->attrs, &w->attrs) : vs->lacks_sched) {
		refusal_scheduler(&vs->key, w->attrs.sched, vs->present ? vs->attrs.sched : NULL, arena, ret);
		return true;
	} else if (weights.on_backups && !weights.all_ejected && backup_serves(vs, w)) {
		ret->kind = PROBLEM_ON_BACKUPS;
		text = xfmt("%s: only backups serve", name);
	} else if (weights.all_fail) {
		ret->kind = r->overrides.refuse ? PROBLEM_FAILING : PROBLEM_ALL_FAIL;
		text = refusal_checks_sentence(&vs->key, r->overrides.refuse);
	} else if (vs->retry.tries && (text = failure_text(r, vs, name, &advice))) {
		ret->kind = vs->served ? PROBLEM_KERNEL_REFUSES : PROBLEM_KERNEL_BLOCKS;
	} else if (weights.verdicts && (text = failing_text(&weights, name))) {
		ret->kind = PROBLEM_SOME_FAIL;
	} else if (ejections_problem(&weights, arena, ret) || passive_checks_problem(vs, arena, ret)) {
		return true;
	} else if (w->inside_only) {
		ret->kind = w->gap->kind;
		text = xstrdup(w->gap->text);
	} else {
		return false;
	}
	advice = advice ? advice : problem_advice_for(ret->kind, service, r->options.facts.from_files);
	ret->text = arena_strdup(arena, text);
	ret->advice = arena_strdup(arena, advice);
	return true;
}

/* The virtual servers of one port share its gap. The subject is not its text, because that has the number of endpoints. */
static const char *gap_subject(const struct compiled *compiled, const struct gap *gap, char ret[VS_TEXT])
{
	size_t n = 0;

	for (const struct gap *g = compiled->gaps; g && g < compiled->gaps + compiled->n_gaps && g != gap; g++)
		n += g->kind == gap->kind && g->port == gap->port && g->proto == gap->proto;
	(void)snprintf(ret, VS_TEXT, "%u/%u %zu", gap->port, gap->proto, n);
	return ret;
}

bool problem_is_of_dead_node(enum problem_kind kind, const struct weights *weights)
{
	if (kind != PROBLEM_EJECTED)
		return false;
	for (size_t i = 0; i < weights->vs->n_rs; i++) {
		const struct ejected *ejected = weight_ejection(weights, &weights->vs->rs[i].key);

		if (ejected && ejected->cause != EJECTED_NODE)
			return false;
	}
	return true;
}

static void check_vs(struct reconcile *r, const struct problem_check *check, const struct compiled *compiled,
		     const struct wanted_vs *w, struct arena *arena)
{
	const struct seen_vs *vs = observed_vs(&r->observed, &w->key);
	const char *service = check->area;
	struct view_problem found;
	struct weights weights;
	char subject[VS_TEXT];

	if (wanted_find(r->wanted, &w->key, NULL) != w) {
		(void)problem_raise(check, PROBLEM_CONFLICT, service, vs_format(&w->key, subject),
				    "%s also belongs to %s, which gets it: the older Service wins, then the first by name",
				    subject, wanted_owner(r->wanted, &w->key));
		return;
	}
	if (!vs || w->exposure == EXPOSURE_HOST)
		return;
	if (!r->dry && vs->present && vs->ours && vs->served && !vs->no_sched && !vs->unanswered && !vs->retry.tries &&
	    !w->inside_only && !w->any_backup && !verdicts_of(&r->overrides.verdicts, service))
		return; /* fast path */
	if (!problem_of_vs(r, vs, w, service, arena, &found) || problem_info(found.kind)->severity == SEVERITY_NORMAL)
		return;
	if ((found.kind == PROBLEM_KERNEL_BLOCKS || found.kind == PROBLEM_KERNEL_REFUSES) && failure_find(r, FAILURE_VS, &w->key))
		return; /* failures.c has raised it */
	weights = weights_of(&r->overrides, service, w);
	if (problem_is_of_dead_node(found.kind, &weights))
		return;
	if (w->gap && w->gap->kind == found.kind)
		(void)gap_subject(compiled, w->gap, subject);
	else
		(void)vs_format(&w->key, subject);
	problem_advise(problem_raise(check, found.kind, service, subject, "%s", found.text), found.advice);
}

static void check_service(struct reconcile *r, const char *service, struct mono now, struct arena *arena)
{
	const struct problem_check check = problems_check(&r->problems, service, now);
	const struct compiled *c = wanted_compiled(r->wanted, service);
	char subject[VS_TEXT];

	for (size_t i = 0; c && i < c->n_refused; i++)
		(void)problem_raise(&check, PROBLEM_ADDRESS_REFUSED, service, ip_format(&c->refused[i].ip, subject),
				    "address %s is not served: %s", subject, c->refused[i].why);
	/* The missing Service may be among the objects that cannot be read. */
	for (size_t i = 0; c && i < c->n_gaps; i++)
		if (c->gaps[i].kind >= PROBLEM_REFUSALS && !(r->lists.partial && c->gaps[i].kind == PROBLEM_NO_SERVICE))
			(void)problem_raise(&check, c->gaps[i].kind, service, gap_subject(c, &c->gaps[i], subject),
					    "%s", c->gaps[i].text);
	if (c && c->unread)
		(void)problem_raise(&check, PROBLEM_PARTLY_UNREAD, service, NULL, "%s", pass_unread_text(service, c));
	for (size_t i = 0; c && i < c->n_vss; i++)
		check_vs(r, &check, c, &c->vss[i], arena);
	problems_commit(&check);
}

static bool is_name(const void *name, const void *key)
{
	return strcmp(name, key) == 0;
}

void service_problems_recheck(void *ctx, const char *service)
{
	struct map *services = &((struct reconcile *)ctx)->open.services;

	if (!map_find(services, service, strlen(service), is_name))
		map_add(services, service, strlen(service), xstrdup(service));
}

void service_problems_recheck_vs(struct reconcile *r, const struct vs_key *key)
{
	wanted_each_claim(r->wanted, key, service_problems_recheck, r);
}

bool reconcile_problems_lag(const struct reconcile *r)
{
	return r->lists.complete && (model_has_dirty(r->model) || r->open.services.n);
}

void service_problems_update(struct reconcile *r)
{
	struct arena *arena = r->open.services.n ? arena_new() : NULL;
	const struct mono now = pass_now(r);
	char *service;

	MAP_EACH(&r->open.services, service) {
		check_service(r, service, now, arena);
		free(service);
	}
	map_fini(&r->open.services);
	arena_free(arena);
}
