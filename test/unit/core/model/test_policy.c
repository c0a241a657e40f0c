#include "core/model/policy.h"
#include "test/unit/support/unit.h"

static bool limits(const char *key, int64_t failed_limit_ms)
{
	const struct vs_key vs = vs_of(key);

	return drain_limits_failure(&(struct drain_policy){ .failed_limit_ms = failed_limit_ms }, &vs);
}

static void only_a_mark_limits_failures_by_default(void **state)
{
	assert_true(limits("FWM:7", LIMIT_NODE));
	assert_true(limits("FWM:7/ipv6", LIMIT_NODE));
	assert_false(limits("10.96.0.10:0/tcp", LIMIT_NODE));
	assert_false(limits("10.96.0.10:80/tcp", LIMIT_NODE));
}

static void a_setting_replaces_the_default(void **state)
{
	assert_false(limits("FWM:7", LIMIT_NONE));
	assert_true(limits("10.96.0.10:80/tcp", 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_mark_limits_failures_by_default),
		cmocka_unit_test(a_setting_replaces_the_default),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
