/* When long chains, the estimator and failed insertions are problems. */
#include "core/problem/busy_node.h"
#include "test/unit/support/unit.h"

#include <string.h>

static bool are_long(uint64_t connections, uint64_t buckets)
{
	CLEANUP(free_p) char *advice = long_chains_advice(connections, buckets, 18);

	return advice;
}

static void long_chains_count_if_there_is_a_remedy(void **state)
{
	assert_false(are_long(32767, 4096));
	assert_true(are_long(32768, 4096));
	assert_false(are_long(32768, 0));
	assert_true(are_long(1 << 24, 1 << 17));
	assert_false(are_long(1 << 24, 1 << 20));
}

static void the_advised_table_is_large_enough(void **state)
{
	CLEANUP(free_p) char *usual = long_chains_advice(1 << 20, 4096, 18), *huge = long_chains_advice(1 << 21, 1 << 18, 18);

	assert_non_null(strstr(usual, "conn_tab_bits=18"));
	assert_non_null(strstr(huge, "conn_tab_bits=20"));
}

static bool stalls(uint64_t servers, unsigned cpus)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "node", (struct mono){ 0 });

	estimator_check(&check, servers, cpus);
	problems_commit(&check);
	return problems.counts[PROBLEM_NODE_WARNING];
}

static void the_estimator_costs_servers_times_cpus(void **state)
{
	assert_false(stalls(11000, 8));
	assert_true(stalls(11000, 64));
	assert_false(stalls(1100, 64));
	assert_false(stalls(1000000, 0));
}

static bool inserts_fail(struct failed_inserts *inserts, int64_t seconds, uint32_t counter)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "node", (struct mono){ seconds * 1000 });

	failed_inserts_check(&check, inserts, counter);
	problems_commit(&check);
	return problems.counts[PROBLEM_INSERTS_FAIL];
}

static void only_recent_failures_count(void **state)
{
	struct failed_inserts inserts = { 0 };

	assert_false(inserts_fail(&inserts, 1000, UINT32_MAX));
	assert_false(inserts_fail(&inserts, 1001, 98));
	assert_true(inserts_fail(&inserts, 1030, 500));
	assert_true(inserts_fail(&inserts, 1060, 500));
	assert_true(inserts_fail(&inserts, 1090, 500));
	assert_false(inserts_fail(&inserts, 1120, 500));
	assert_int_equal(inserts.total, 501);
}

static void a_trickle_is_no_problem_with_any_sync_period(void **state)
{
	for (uint32_t period = 1; period < 10000; period *= 3) {
		struct failed_inserts inserts = { 0 };

		for (uint32_t seconds = 0; seconds < 500 * period; seconds += period)
			assert_false(inserts_fail(&inserts, seconds, seconds / 2));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(long_chains_count_if_there_is_a_remedy),
		cmocka_unit_test(the_advised_table_is_large_enough),
		cmocka_unit_test(the_estimator_costs_servers_times_cpus),
		cmocka_unit_test(only_recent_failures_count),
		cmocka_unit_test(a_trickle_is_no_problem_with_any_sync_period),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
