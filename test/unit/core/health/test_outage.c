/* Walks the table in outage.h. For each proof, clients fail in a way that gives just that one, and the state machine has to
 * do what its row says, at the time that it says. */
#include "test/unit/support/objects.h"

#include "core/health/outage.h"
#include "core/health/tcp_health.h"

#include <sys/param.h>

#define TICK_MS 50
#define SLACK_MS 1000 /* for the probes */
#define HERE 1

/* How a proof comes about. */
struct recipe {
	enum reach reach;
	bool new_fails, open_fails;
	bool from_node, masquerades;
	enum sign only_with; /* SIGN_SERVED: with any failure */
};

static const struct recipe recipes[PROOF_COUNT] = {
	[PROOF_NONE] = { REACH_LOCAL_SIBLING, .new_fails = true },
	[PROOF_IGNORED] = { REACH_LOCAL_SIBLING, .open_fails = true, .only_with = SIGN_UNANSWERED },
	[PROOF_MASQUERADED] = { REACH_LOCAL_SIBLING, .new_fails = true, .from_node = true, .masquerades = true },
	[PROOF_CLIENT] = { REACH_LOCAL_SIBLING, .new_fails = true, .open_fails = true },
	[PROOF_SIBLING] = { REACH_REMOTE_SIBLING, .new_fails = true, .from_node = true, .only_with = SIGN_RESET },
	[PROOF_FULL] = { REACH_REMOTE_SIBLING, .new_fails = true },
};

struct world {
	struct outliers o;
	struct silences silences;
	struct prober prober;
	struct recipe recipe;
	enum sign sign;
	struct rs_key backend, sibling;
};

static struct targets backends_of(void *ctx, const struct vs_key *vs)
{
	const struct world *w = ctx;
	struct targets all = { 0 };

	*vec_push(&all.list) = (struct target){ .at = w->backend, .node = HERE + 1 };
	*vec_push(&all.list) =
		(struct target){ .at = w->sibling, .node = w->recipe.reach == REACH_LOCAL_SIBLING ? HERE : HERE + 2 };
	return all;
}

static enum answer probe(void *ctx, const struct rs_key *to)
{
	const struct world *w = ctx;

	if (rs_same(to, &w->sibling))
		return w->recipe.reach == REACH_UNKNOWN ? ANSWER_NONE : ANSWER_ACCEPTED;
	return w->sign == SIGN_RESET ? ANSWER_REFUSED : ANSWER_NONE;
}

static void begin(struct world *w, struct recipe recipe, enum sign sign)
{
	*w = (struct world){ .recipe = recipe, .sign = sign, .backend = rs_of("10.1.0.5:80"), .sibling = rs_of("10.1.0.6:80") };
	w->prober = (struct prober){ .probe = probe, .ctx = w };
	w->o = (struct outliers){
		.prober = &w->prober, .silences = &w->silences, .backends_of = backends_of, .ctx = w, .here = HERE
	};
}

static void clients_fail(struct world *w)
{
	const struct report new = { .sign = w->sign, .rs = w->backend, .masqueraded = w->recipe.from_node };
	const struct report open = { .sign = SIGN_UNANSWERED, .rs = w->backend, .established = true, .sampled = true };

	if (w->recipe.open_fails)
		assert_true(tcp_health_failure(&w->o, &open, w->recipe.masquerades));
	if (w->recipe.new_fails)
		assert_true(tcp_health_failure(&w->o, &new, w->recipe.masquerades));
}

static struct ejected tick(struct world *w)
{
	w->o.now.ms += TICK_MS;
	do {
		w->o.due = MONO_NEVER;
		tcp_health_run(&w->o);
	} while (mono_reached(w->o.due, w->o.now));
	return ((const struct outlier *)outlier_find(&w->o.tcp, &w->backend))->verdict;
}

static bool diverts(struct ejected verdict, bool masquerades)
{
	return verdict_ejected(&(struct verdict){ .tcp = verdict }, PROTO_TCP, masquerades)->cause;
}

/* Calls check() for each row, with silence and with refusals. */
static void each_row(void (*check)(struct world *w, const struct permits *row))
{
	static const enum sign signs[] = { SIGN_UNANSWERED, SIGN_RESET };
	struct world w;

	for (enum proof proof = 0; proof < PROOF_COUNT; proof++) {
		const struct recipe *recipe = &recipes[proof];

		assert_true(recipe->new_fails || recipe->open_fails);
		for (size_t i = 0; i < ARRAY_SIZE(signs); i++) {
			if (recipe->only_with && recipe->only_with != signs[i])
				continue;
			begin(&w, *recipe, signs[i]);
			check(&w, proof_permits(proof));
			outliers_fini(&w.o);
		}
	}
}

/* first_ms: when the step was taken; 0: it was not. */
static void assert_moment(const struct world *w, enum moment moment, int64_t first_ms)
{
	const bool refusal_is_enough = moment == AT_REFUSAL || (moment == AT_LONE_REFUSAL && w->recipe.reach != REACH_UNKNOWN);

	if (moment == NEVER)
		assert_int_equal(first_ms, 0);
	else if (moment == AT_ONCE || (w->sign == SIGN_RESET && refusal_is_enough))
		assert_in_range(first_ms, 1, SLACK_MS);
	else
		assert_in_range(first_ms, FIRM_MS - SLACK_MS, FIRM_MS);
}

static void note_first(int64_t *first_ms, const struct world *w, bool happens)
{
	if (happens && !*first_ms)
		*first_ms = w->o.now.ms;
}

static void check_steps(struct world *w, const struct permits *row)
{
	int64_t all_ms = 0, masqueraded_ms = 0, backups_ms = 0, affinity_ms = 0;

	while (w->o.now.ms < 300000) {
		struct ejected verdict;

		clients_fail(w);
		verdict = tick(w);
		note_first(&all_ms, w, diverts(verdict, false));
		note_first(&masqueraded_ms, w, diverts(verdict, true));
		note_first(&backups_ms, w, verdict.cause && verdict.firm);
		note_first(&affinity_ms, w, ejected_counts(&verdict, true));
		if (verdict.cause)
			assert_int_equal(verdict.needs_tests ? CUT_TESTED : CUT_ALL, row->cut);
	}
	assert_moment(w, row->divert == DIVERT_ALL ? AT_ONCE : NEVER, all_ms);
	assert_moment(w, row->divert == DIVERT_NONE ? NEVER : AT_ONCE, masqueraded_ms);
	assert_moment(w, row->backups, backups_ms);
	assert_moment(w, row->affinity, affinity_ms);
	assert_int_equal(row->cut == CUT_NONE, !masqueraded_ms); /* only an ejected backend is cut */
}

static void check_lone_refusal(struct world *w, const struct permits *row)
{
	if (w->recipe.reach != REACH_LOCAL_SIBLING)
		return;
	w->recipe.reach = REACH_UNKNOWN;
	check_steps(w, row);
}

/* Clients fail until it is ejected. Returns the time until its trial; 0: it is not ejected. */
static int64_t next_ejection_ms(struct world *w)
{
	const int64_t end_ms = w->o.now.ms + 30000;
	struct ejected verdict;
	int64_t began_ms;

	do {
		if (w->o.now.ms > end_ms)
			return 0;
		clients_fail(w);
		verdict = tick(w);
	} while (!verdict.cause || verdict.on_trial);
	began_ms = w->o.now.ms;
	while (!verdict.on_trial)
		verdict = tick(w);
	return w->o.now.ms - began_ms;
}

static void check_trials(struct world *w, const struct permits *row)
{
	const int64_t first_ms = w->sign == SIGN_RESET ? row->trial_after_error_ms : row->trial_ms;
	int64_t later_ms = row->ejects_again ? row->trial_ms : 0;

	assert_int_equal(next_ejection_ms(w), first_ms);
	for (int i = 0; i < 8; i++) {
		later_ms = MIN(2 * later_ms, row->trial_max_ms);
		assert_in_range(next_ejection_ms(w) + TICK_MS, later_ms, later_ms + TICK_MS);
	}
}

static void each_step_comes_at_its_moment(void **state)
{
	each_row(check_steps);
}

static void each_step_comes_at_its_moment_if_no_sibling_accepts(void **state)
{
	each_row(check_lone_refusal);
}

static void each_trial_comes_at_its_time(void **state)
{
	each_row(check_trials);
}

/* The promises of the manual, whatever else the table says. */
static void clients_with_affinity_move_once_new_connections_fail(void **state)
{
	for (enum proof proof = 0; proof < PROOF_COUNT; proof++) {
		const struct permits *row = proof_permits(proof);

		if (recipes[proof].new_fails && row->divert != DIVERT_NONE)
			assert_in_range(row->affinity, AT_LONE_REFUSAL, AFTER_FIRM_MS);
		else
			assert_true(row->affinity == NEVER && row->backups == NEVER && row->cut != CUT_ALL && !row->ejects_again);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_step_comes_at_its_moment),
		cmocka_unit_test(each_step_comes_at_its_moment_if_no_sibling_accepts),
		cmocka_unit_test(each_trial_comes_at_its_time),
		cmocka_unit_test(clients_with_affinity_move_once_new_connections_fail),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
