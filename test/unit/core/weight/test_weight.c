/* Which weight a real server gets, and why, for each combination of operator drains, failed checks and ejections. */
#include "core/weight/weight.h"
#include "test/unit/support/objects.h"

#include <string.h>

static const char letters[] = {
	[WEIGHT_WANTED] = 'w', [WEIGHT_HELD] = 'h', [WEIGHT_DRAINED] = 'd', [WEIGHT_FAILING] = 'f', [WEIGHT_LEAVING] = 'l',
	[WEIGHT_EJECTED] = 'e', [WEIGHT_BACKUP] = 'b', [WEIGHT_STANDBY] = 's', [WEIGHT_TRIAL] = 't',
};

/* state: 'd' drained by an operator, 'f' failing, 'b' both, '.' neither. */
static void override(struct weight_overrides *overrides, const struct rs_key *rs, char state)
{
	if (strchr("db", state))
		assert_true(operator_drains_put(&overrides->drains, &(struct operator_drain){ .backend.at = *rs }));
	if (strchr("fb", state))
		assert_true(verdicts_set_check(&overrides->verdicts, "a/b", rs, VERDICT_FAILS, MONO_NEVER));
}

/* state: 'e' firmly ejected, 'p' it may only pause, 't' on trial, '.' not ejected. */
static void eject(struct weight_overrides *overrides, const struct rs_key *rs, char state)
{
	const struct ejected ejected = { .cause = EJECTED_SILENT, .firm = state != 'p', .on_trial = state == 't' };

	if (state != '.')
		assert_true(verdicts_set_ejected(&overrides->verdicts, "a/b", PROTO_TCP, rs, &ejected, MONO_NEVER));
}

static void wanted_servers(void **state)
{
	static const struct {
		const char *state, *why;
		bool refuse, all_fail;
	} cases[] = {
		{ "..", "ww", false, false }, { "d.", "dw", false, false }, { "f.", "fw", false, false },
		{ ".f", "wf", true, false },  { "b.", "dw", false, false }, { "dd", "dd", false, false },
		{ "bb", "dd", false, false }, { "ff", "ww", false, true },  { "ff", "ff", true, true },
		{ "fd", "wd", false, true },  { "df", "df", true, true },
	};
	const struct wanted_rs rss[] = {
		{ .key = rs_of("10.1.0.5:80"), .weight = 3 }, { .key = rs_of("10.1.0.6:80"), .weight = 7 },
	};
	const struct wanted_vs vs = { .rs = rss, .n_rs = 2 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct weight_overrides overrides = { .refuse = cases[i].refuse };
		struct weights weights;

		override(&overrides, &rss[0].key, cases[i].state[0]);
		override(&overrides, &rss[1].key, cases[i].state[1]);
		weights = weights_of(&overrides, "a/b", &vs);
		assert_int_equal(weights.all_fail, cases[i].all_fail);
		for (size_t j = 0; j < 2; j++) {
			const struct weight weight = weight_wanted(&weights, &rss[j]);

			assert_int_equal(letters[weight.why], cases[i].why[j]);
			assert_int_equal(weight.value, weight.why == WEIGHT_WANTED ? rss[j].weight : 0);
		}
		weight_overrides_fini(&overrides);
	}
}

static void ejected_servers(void **state)
{
	static const struct {
		const char *ejected, *state, *why;
		bool refuse, all_ejected;
	} cases[] = {
		{ "e.", "..", "ew", false, false }, { "ee", "..", "ww", false, true },  { "e.", "d.", "dw", false, false },
		{ "e.", ".d", "wd", false, true },  { "e.", "dd", "dd", false, false }, { "e.", "f.", "fw", false, false },
		{ "e.", ".f", "wf", false, true },  { "e.", ".f", "wf", true, true },   { "e.", "ff", "ew", false, false },
		{ "e.", "ff", "ff", true, false },  { "ee", "ff", "ww", false, true },  { "e.", "fd", "wd", false, true },
		{ "p.", "..", "ew", false, false }, { "t.", "..", "tw", false, false }, { "te", "..", "ww", false, true },
		{ "pe", "..", "wt", false, true },  { "t.", "f.", "fw", false, false },
	};
	struct wanted_rs rss[] = { { .key = rs_of("10.1.0.5:80"), .weight = 3 }, { .key = rs_of("10.1.0.6:80"), .weight = 7 } };
	const struct wanted_vs vs = { .rs = rss, .n_rs = 2, .key.proto = PROTO_TCP };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct weight_overrides overrides = { .refuse = cases[i].refuse };
		struct weights weights;

		for (size_t j = 0; j < 2; j++) {
			eject(&overrides, &rss[j].key, cases[i].ejected[j]);
			override(&overrides, &rss[j].key, cases[i].state[j]);
		}
		weights = weights_of(&overrides, "a/b", &vs);
		assert_int_equal(weights.all_ejected, cases[i].all_ejected);
		for (size_t j = 0; j < 2; j++) {
			const struct weight weight = weight_wanted(&weights, &rss[j]);

			assert_int_equal(letters[weight.why], cases[i].why[j]);
			assert_int_equal(weight.value, strchr("wt", cases[i].why[j]) ? rss[j].weight : 0);
		}
		weight_overrides_fini(&overrides);
	}
}

/* The second server is the backup. */
static void backups(void **state)
{
	static const struct {
		const char *ejected, *state, *why;
		bool refuse;
	} cases[] = {
		{ "..", "..", "ws", false }, { "..", "f.", "fb", false }, { "..", "d.", "db", false },
		{ "e.", "..", "eb", false }, { "..", ".f", "ws", false }, { "..", "ff", "fb", false },
		{ "..", "ff", "ff", true },  { "..", "fd", "wd", false }, { "..", "dd", "dd", false },
		{ "ee", "..", "ws", false }, { ".e", "f.", "ws", false }, { ".e", "f.", "fb", true },
		{ ".e", "d.", "db", false }, { "e.", ".f", "eb", false }, { "e.", ".f", "ws", true },
		{ "p.", "..", "ws", false }, { "p.", "f.", "fb", false }, { "t.", "..", "tb", false },
	};
	struct wanted_rs rss[] = {
		{ .key = rs_of("10.1.0.5:80"), .weight = 3 }, { .key = rs_of("10.1.0.6:80"), .weight = 7, .backup = true },
	};
	const struct wanted_vs vs = { .rs = rss, .n_rs = 2, .key.proto = PROTO_TCP, .any_backup = true };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct weight_overrides overrides = { .refuse = cases[i].refuse };
		struct weights weights;

		for (size_t j = 0; j < 2; j++) {
			eject(&overrides, &rss[j].key, cases[i].ejected[j]);
			override(&overrides, &rss[j].key, cases[i].state[j]);
		}
		weights = weights_of(&overrides, "a/b", &vs);
		for (size_t j = 0; j < 2; j++) {
			const struct weight weight = weight_wanted(&weights, &rss[j]);

			assert_int_equal(letters[weight.why], cases[i].why[j]);
			assert_int_equal(weight.value, strchr("wbt", cases[i].why[j]) ? rss[j].weight : 0);
		}
		weight_overrides_fini(&overrides);
	}
}

/* Checks say nothing about a server whose Service is unknown. An operator's limit counts even for one that leaves. */
static void unwanted_servers(void **state)
{
	const struct rs_key rs = rs_of("10.1.0.5:80");

	(void)state;
	for (size_t i = 0; i < 4; i++) {
		struct weight_overrides overrides = { 0 };
		struct weights weights;
		struct weight held, leaving;

		override(&overrides, &rs, ".fdb"[i]);
		weights = weights_of(&overrides, "a/b", NULL);
		held = weight_unwanted(&weights, &rs, true);
		leaving = weight_unwanted(&weights, &rs, false);
		assert_int_equal(letters[held.why], "hhdd"[i]);
		assert_int_equal(held.value, i < 2);
		assert_int_equal(leaving.why, WEIGHT_LEAVING);
		assert_int_equal(leaving.value, 0);
		assert_ptr_equal(leaving.by_operator, overrides.drains.list.v);
		weight_overrides_fini(&overrides);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(wanted_servers), cmocka_unit_test(ejected_servers), cmocka_unit_test(unwanted_servers),
		cmocka_unit_test(backups),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
