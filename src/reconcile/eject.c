/* Runs the rounds of probes for suspect backends, and has their Services compiled again when a verdict changes
 * (core/health/suspects.h). daemon/second_try.c brings the reports and makes the probes. */
#include "reconcile/pass.h"

#include "base/text.h"
#include "core/health/targets.h"

#include <string.h>

#define FULL_AREA "suspects"
#define ROOM_AGAIN (SUSPECTS_MAX * 3 / 4) /* the warning ends well below the limit, so that it does not come and go */

static void warn_of_full_table(struct reconcile *r)
{
	const struct problem_check check = problems_check(&r->problems, FULL_AREA, pass_now(r));

	problem_advise(problem_raise(&check, PROBLEM_NODE_WARNING, "second try", "full",
				     "the limit of %d suspect or ejected backends was reached: others that fail are not ejected",
				     SUSPECTS_MAX),
		       "repair or remove the backends that fail; `sluice status` lists the ejected ones");
	problems_commit(&check);
}

void reconcile_report(struct reconcile *r, const struct report *report)
{
	const char *service;
	const struct wanted_vs *w = wanted_find(r->wanted, &report->vs, &service);
	const struct wanted_rs *rs = w && w->second_try ? wanted_vs_find(w, &report->rs) : NULL;

	if (!rs || rs->ejected)
		return;
	suspects_report(&r->suspects, service, w->port_name, report, pass_now(r));
	if (!suspects_find(&r->suspects, service, report->vs.proto, &report->rs))
		warn_of_full_table(r);
}

void reconcile_probed(struct reconcile *r, const struct rs_key *to, enum answer answer)
{
	suspects_note(&r->suspects, to, answer, pass_now(r));
}

static bool has_endpoint_on(void *node, const struct service_entry *entry)
{
	for (size_t i = 0; i < entry->slices.n; i++)
		for (size_t e = 0; e < entry->slices.v[i]->n_endpoints; e++)
			if (entry->slices.v[i]->endpoints[e].node == *(const uint64_t *)node)
				return true;
	return false;
}

struct node_check {
	const struct suspects *suspects;
	struct problem_check check;
};

static void check_node(void *ctx, const struct node *node)
{
	const struct node_check *c = ctx;

	if (suspects_node_is_dead(c->suspects, slice_number(node->name)))
		(void)problem_raise(&c->check, PROBLEM_DEAD_NODE, "cluster", node->name,
				    "node %s does not answer: its backends are ejected", node->name);
}

static void node_has_changed(struct reconcile *r, uint64_t node)
{
	struct node_check c = { &r->suspects, problems_check(&r->problems, "dead nodes", pass_now(r)) };

	model_touch(r->model, has_endpoint_on, &node);
	model_each_node(r->model, check_node, &c);
	problems_commit(&c.check);
}

/* Returns when its next probe is due; MONO_NEVER: no round is under way. */
static struct mono advance(struct reconcile *r, struct suspect *s, probe_fn *probe, void *ctx, struct mono now)
{
	enum finding_of_round found;

	if (!s->probing) {
		if (!mono_reached(s->next, now))
			return MONO_NEVER;
		if (!targets_choose(&r->suspects, s, r->model, r->options.facts.node, now)) {
			suspects_dismiss(&r->suspects, s);
			return MONO_NEVER;
		}
		round_begin(&s->round, now);
		s->probing = true;
	}
	round_resume(&s->round, now);
	found = round_judge(&s->round, now);
	if (found == FOUND_NOTHING_YET)
		return round_send(&s->round, probe, ctx, now);
	suspects_conclude(&r->suspects, s, found, found == FOUND_SILENT ? targets_count_backends(s, r->model) : 0, now);
	return MONO_NEVER;
}

struct mono reconcile_suspects(struct reconcile *r, probe_fn *probe, void *ctx, bool *ret_changed)
{
	const struct mono now = pass_now(r);
	struct mono due = MONO_NEVER;
	struct suspect *s;

	*ret_changed = false;
	MAP_EACH(&r->suspects.all, s) {
		const bool all_refused = s->all_refuse;
		const enum ejection was = s->why;
		const size_t n_dead = r->suspects.dead_nodes.n;

		due = mono_min(due, advance(r, s, probe, ctx, now));
		if (s->why == was && s->all_refuse == all_refused)
			continue;
		*ret_changed = true;
		model_touch_one(r->model, s->service);
		if (r->suspects.dead_nodes.n != n_dead)
			node_has_changed(r, s->node);
	}
	MAP_EACH(&r->suspects.all, s)
		due = mono_min(due, suspects_tidy(&r->suspects, s, now));
	if (r->suspects.all.n <= ROOM_AGAIN)
		problems_clear(&r->problems, FULL_AREA, now);
	return due;
}

bool ejections_problem(const struct weights *weights, struct arena *arena, struct view_problem *ret)
{
	const struct wanted_vs *w = weights->vs;
	const struct wanted_rs *first = NULL;
	CLEANUP(free_p) char *text = NULL;
	char vs[VS_TEXT], rs[RS_TEXT];
	size_t n = 0;

	for (size_t i = 0; i < w->n_rs; i++)
		if (w->rs[i].ejected && !n++)
			first = &w->rs[i];
	if (!first && !w->all_refuse)
		return false;
	(void)vs_format(&w->key, vs);
	ret->kind = !first || weights->all_ejected ? PROBLEM_NONE_ANSWERS : PROBLEM_EJECTED;
	if (!first)
		text = xfmt("%s: its backends refuse connections, also those of this node", vs);
	else if (weights->all_ejected)
		text = xfmt("%s: no backend works, so none is ejected; %s %s", vs, rs_format(&first->key, rs),
			    ejection_text(first->ejected));
	else
		text = xfmt("%s: %zu of %u backends %s ejected; %s %s", vs, n, w->n_rs, n == 1 ? "is" : "are",
			    rs_format(&first->key, rs), ejection_text(first->ejected));
	ret->text = arena_strdup(arena, text);
	ret->advice = first ? problem_info(PROBLEM_EJECTED)->advice :
			      "does a program listen at their port? Start it, or correct the port in the EndpointSlice";
	return true;
}
