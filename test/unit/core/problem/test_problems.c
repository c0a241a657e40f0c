/* The set of open problems, and the table of their kinds. */
#include "core/problem/problems.h"
#include "test/unit/support/unit.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

static struct problems problems;
static struct text heard;
static size_t n_heard;

static void listen_to(void *ctx, const struct problem *problem, bool begins, struct mono now)
{
	text_add(&heard, "%c%s ", begins ? '+' : '-', problem->text);
	n_heard++;
}

static int set_up(void **state)
{
	problems_listen(&problems, (struct problem_listener){ listen_to, NULL });
	return 0;
}

static int clean_up(void **state)
{
	problems_fini(&problems);
	text_fini(&heard);
	n_heard = 0;
	return 0;
}

/* One problem for each character of subjects, with the text "SUBJECT AT". */
static void check(const char *area, const char *subjects, int at_ms)
{
	const struct problem_check check = problems_check(&problems, area, (struct mono){ at_ms });

	for (; *subjects; subjects++)
		(void)problem_raise(&check, PROBLEM_CONFLICT, "a/web", (char[]){ *subjects, 0 }, "%c%d", *subjects, at_ms);
	problems_commit(&check);
}

static void a_problem_begins_once_and_keeps_its_age(void **state)
{
	check("one", "aab", 1);
	check("two", "a", 2);
	check("one", "ac", 3);
	assert_string_equal(text_str(&heard), "+b1 +a1 +a2 -b1 +c3 ");
	assert_string_equal(problems.open->text, "a3");
	assert_int_equal(problems.open->since.ms, 1);
	assert_int_equal(problems.counts[PROBLEM_CONFLICT], 3);
	problems_clear(&problems, "one", (struct mono){ 4 });
	assert_null(problems_in(&problems, "one"));
	assert_string_equal(problems_in(&problems, "two")->text, "a2");
	assert_int_equal(problems.counts[PROBLEM_CONFLICT], 1);
}

static void a_flood_is_told_little_by_little(void **state)
{
	char area[16];

	for (int i = 0; i < 1000; i++) {
		(void)snprintf(area, sizeof(area), "%d", i);
		check(area, "a", 0);
	}
	assert_int_equal(n_heard, PROBLEMS_BURST);
	assert_int_equal(problems.counts[PROBLEM_CONFLICT], 1000);
	check("999", "", 0); /* its begin was never told */
	check("late", "z", 0);
	text_fini(&heard);
	problems_announce(&problems, (struct mono){ PROBLEMS_EVERY_MS });
	assert_string_equal(text_str(&heard), "+z0 ");
	problems_announce(&problems, (struct mono){ 3600000 });
	assert_int_equal(n_heard, 2 * PROBLEMS_BURST + 1);
}

static void each_kind_has_its_row(void **state)
{
	CLEANUP(free_p) char *advice = problem_advice(PROBLEM_UNREADY, "shop/web");

	for (enum problem_kind kind = 0; kind < PROBLEM_KINDS; kind++)
		assert_true(problem_info(kind)->reason && problem_info(kind)->meaning && problem_info(kind)->advice);
	assert_non_null(strstr(advice, "kubectl -n shop get endpointslices -l kubernetes.io/service-name=web -o yaml"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_problem_begins_once_and_keeps_its_age, set_up, clean_up),
		cmocka_unit_test_setup_teardown(a_flood_is_told_little_by_little, set_up, clean_up),
		cmocka_unit_test(each_kind_has_its_row),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
