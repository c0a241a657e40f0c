/* Where a count of zero is no proof. */
#include "core/plan/zero_count.h"
#include "test/unit/support/unit.h"

static void each_kind_of_key_has_its_doubt(void **state)
{
	static const struct {
		const char *key;
		bool ours, wanted;
		enum director_role role;
		enum drain_hold doubt;
	} cases[] = {
		{ "10.96.0.10:80/tcp", true, true, ROLE_STANDBY, HOLD_NONE },
		{ "FWM:7", true, true, ROLE_ACTIVE, HOLD_SYNCED },
		{ "FWM:7", true, false, ROLE_NONE, HOLD_SYNCED },
		{ "FWM:7", true, true, ROLE_STANDBY, HOLD_STANDBY },
		{ "FWM:7", true, true, ROLE_NONE, HOLD_STANDBY },
		{ "FWM:7", false, true, ROLE_ACTIVE, HOLD_FOREIGN },
		{ "FWM:7", false, false, ROLE_NONE, HOLD_NONE },
		{ "10.96.0.10:0/tcp", true, true, ROLE_ACTIVE, HOLD_SYNCED },
		{ "10.96.0.10:0/tcp", true, true, ROLE_STANDBY_SERVER, HOLD_STANDBY },
		{ "10.96.0.10:0/tcp", false, true, ROLE_STANDBY, HOLD_FOREIGN },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct seen_vs vs = { .present = true, .ours = cases[i].ours };
		struct wanted_vs w = { .role = cases[i].role };

		assert_int_equal(vs_parse(cases[i].key, &vs.key), 0);
		w.key = vs.key;
		w.lacks_address = vs_kind(&w.key) == KEY_MARK && w.role == ROLE_NONE;
		if (zero_count_doubt(&vs, cases[i].wanted ? &w : NULL) != cases[i].doubt)
			fail_msg("case %zu, %s", i, cases[i].key);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_kind_of_key_has_its_doubt) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
