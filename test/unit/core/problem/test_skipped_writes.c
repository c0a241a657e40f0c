/* When a skipped write is a problem, and what that says. */
#include "core/problem/skipped_writes.h"
#include "test/unit/support/unit.h"

#include <string.h>

static bool is_reported(struct skipped_writes *skipped, int64_t seconds, uint64_t packets)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "node", (struct mono){ seconds * 1000 });

	skipped_writes_check(&check, skipped, &(struct skipped_counts){ .packets[WRITE_TCP_FLAGS] = packets }, "7.4.1");
	problems_commit(&check);
	return problems.open;
}

static void a_problem_ends_ten_minutes_after_the_last_packet(void **state)
{
	struct skipped_writes skipped = { 0 };

	assert_false(is_reported(&skipped, 0, 0));
	assert_true(is_reported(&skipped, 30, 1));
	assert_true(is_reported(&skipped, 60, 2));
	assert_true(is_reported(&skipped, 659, 2));
	assert_false(is_reported(&skipped, 660, 2));
}

static void counts_of_a_saved_ruleset_are_no_problem(void **state)
{
	struct skipped_writes skipped = { 0 };

	assert_false(is_reported(&skipped, 10, 500));
	assert_false(is_reported(&skipped, 40, 500));
	assert_false(is_reported(&skipped, 70, 0));
}

static void packets_count_after_a_rewrite_of_the_rules(void **state)
{
	struct skipped_writes skipped = { 0 };

	assert_false(is_reported(&skipped, 10, 500));
	assert_true(is_reported(&skipped, 40, 3));
	assert_true(is_reported(&skipped, 70, 0));
}

static void each_write_names_the_kernel_and_a_remedy(void **state)
{
	for (size_t i = 0; i < PACKET_WRITES; i++) {
		CLEANUP(problems_fini) struct problems problems = { 0 };
		const struct problem_check check = problems_check(&problems, "node", (struct mono){ 0 });
		struct skipped_writes skipped = { .known = true };
		struct skipped_counts counts = { 0 };

		counts.packets[i] = 1;
		skipped_writes_check(&check, &skipped, &counts, "7.4.1");
		problems_commit(&check);
		assert_non_null(problems.open);
		assert_null(problems.open->next);
		assert_non_null(strstr(problems.open->text, "Linux 7.4.1 skips"));
		assert_non_null(strstr(problems.open->advice, "previous kernel"));
		assert_true(problem_reaches(problems.open->kind, SEVERITY_ERROR));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_problem_ends_ten_minutes_after_the_last_packet),
		cmocka_unit_test(counts_of_a_saved_ruleset_are_no_problem),
		cmocka_unit_test(packets_count_after_a_rewrite_of_the_rules),
		cmocka_unit_test(each_write_names_the_kernel_and_a_remedy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
