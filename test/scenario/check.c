/* Checks that apply to every scenario, whatever it expects. */
#include "scenario/play.h"

#include <stdio.h>
#include <string.h>

static bool allowed(const struct play *p, const struct fake_violation *v)
{
	char rs[RS_TEXT];

	if (v->wrong == FAKE_STARVED)
		return p->faulted || fake_faults_hit(p->w.fake); /* after a failed OP_UNSERVE: IPVS refuses then */
	if (v->wrong != FAKE_CUT)
		return false;
	rs_format(&v->rs, rs);
	for (size_t i = 0; i < p->allowed.n; i++)
		if (!strcmp(p->allowed.v[i], v->what) || !strcmp(p->allowed.v[i], rs))
			return true;
	/* Where a limit cuts the connections that the scenario names, it also cuts those that an
	 * extra fault brought there. */
	return p->faulted && p->allowed.n > 0;
}

bool play_check_wrongs(struct play *p)
{
	const struct fake_violation *v;
	size_t n = fake_violations(p->w.fake, &v);

	for (size_t i = 0; i < n; i++)
		if (!allowed(p, &v[i]))
			return play_fail(p, "%s: %s, by %s", fake_wrong_word(v[i].wrong), v[i].what, v[i].op.kind ? op_word(v[i].op.kind) : "prepare");
	return true;
}

static bool is_parked(const struct world *w, const struct rs_row *row)
{
	if (!w->options.synced || !w->options.facts.from_files || row->attrs.weight)
		return false;
	for (size_t i = 0; i < w->slices.n; i++)
		for (size_t e = 0; e < w->slices.v[i].endpoints.n; e++)
			if (ip_equal(&w->slices.v[i].endpoints.v[e].ip, &row->key.ip))
				return true;
	return false;
}

static void check_weight(void *ctx, const struct vs_key *vs, const struct rs_row *row)
{
	struct play *p = ctx;
	char vs_text[VS_TEXT], rs_text[RS_TEXT];

	vs_format(vs, vs_text);
	for (size_t i = 0; i < p->foreign.n; i++)
		if (!strcmp(p->foreign.v[i], vs_text))
			return;
	if (!world_wants(&p->w, vs, &row->key) && !is_parked(&p->w, row))
		(void)play_fail(p, "%s of %s still exists with weight %d, but nothing wants it", rs_format(&row->key, rs_text), vs_text,
				row->attrs.weight);
}

bool play_check_end(struct play *p)
{
	const struct fake_logged *log;
	size_t before;

	if (p->w.restless)
		return play_fail(p, "operations do not stop");
	if (!play_check_wrongs(p))
		return false;
	before = fake_log(p->w.fake, &log);
	(void)world_pass(&p->w);
	if (fake_log(p->w.fake, &log) != before)
		return play_fail(p, "a second pass without any change sends %s", op_word(log[before].op.kind));
	if (!p->w.partial && p->w.synced)
		fake_each_rs(p->w.fake, check_weight, p);
	return !p->failure.n;
}
