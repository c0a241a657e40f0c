/* When the missing rule of a firewall mark is a problem. */
#include "core/doctor/lost_marks.h"
#include "test/unit/support/unit.h"

#include <sys/socket.h>

enum { INET, IP6 };
static struct foreign_chain chains[] = { [INET] = { .family = "inet" }, [IP6] = { .family = "ip6" } };

#define RULE(...) (&(struct foreign_rule){ .verdict = FOREIGN_MARK, __VA_ARGS__ })

/* rule NULL: none. Borrows all that it points to. */
static struct host_info firewall(struct foreign_rule *rule, size_t computed_marks)
{
	return (struct host_info){ .foreign = { .chains = { .v = chains, .n = ARRAY_SIZE(chains) },
						.rules = { .v = rule, .n = rule ? 1 : 0 },
						.computed_marks = computed_marks } };
}

/* For both families. mark 0: none. */
static bool watch(struct lost_marks *marks, uint32_t mark)
{
	const struct vs_key keys[] = { vs_of_mark(AF_INET6, mark), vs_of_mark(AF_INET, mark) };
	struct lost_marks wanted = { 0 };

	for (size_t i = 0; mark && i < ARRAY_SIZE(keys); i++)
		lost_marks_add(&wanted, &keys[i], "default/shop");
	return lost_marks_watch(marks, &wanted);
}

static uint64_t lost_at(struct lost_marks *marks, int64_t seconds, struct host_info host_info)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "marks", (struct mono){ seconds * 1000 });

	lost_marks_see(marks, &host_info, check.now);
	lost_marks_raise(marks, &check);
	problems_commit(&check);
	return problems.counts[PROBLEM_MARK_LOST];
}

/* At second 1. */
static struct lost_marks seen(size_t computed_marks)
{
	struct lost_marks marks = { 0 };

	assert_true(watch(&marks, 7));
	assert_int_equal(lost_at(&marks, 1, firewall(RULE(.mark = 7), computed_marks)), 0);
	return marks;
}

/* After this firewall has lasted for 30 seconds. */
static uint64_t lost_with(struct lost_marks *marks, int64_t seconds, struct host_info host_info)
{
	(void)lost_at(marks, seconds, host_info);
	return lost_at(marks, seconds + 30, host_info);
}

static void a_rule_is_lost_until_it_returns(void **state)
{
	CLEANUP(lost_marks_fini) struct lost_marks marks = seen(0);

	assert_int_equal(lost_at(&marks, 30, firewall(NULL, 0)), 0);
	assert_int_equal(lost_at(&marks, 39, firewall(NULL, 0)), 0);
	assert_int_equal(lost_at(&marks, 40, firewall(RULE(.mark = 8), 0)), 2);
	assert_int_equal(lost_at(&marks, 41, firewall(RULE(.mark = 7), 0)), 0);
	assert_int_equal(lost_at(&marks, 60, firewall(NULL, 0)), 0);
}

static void a_rule_that_was_never_seen_is_not_lost(void **state)
{
	CLEANUP(lost_marks_fini) struct lost_marks marks = { 0 };

	assert_true(watch(&marks, 7));
	assert_int_equal(lost_with(&marks, 1, firewall(NULL, 1)), 0);
	assert_int_equal(lost_with(&marks, 60, firewall(NULL, 0)), 0);
}

static bool idle_if(void *is_idle, const struct vs_key *key)
{
	return *(const bool *)is_idle;
}

static uint64_t unset_with(struct host_info host_info, bool is_idle)
{
	CLEANUP(problems_fini) struct problems problems = { 0 };
	CLEANUP(lost_marks_fini) struct lost_marks marks = { 0 };
	const struct problem_check check = problems_check(&problems, "marks", (struct mono){ 1000 });

	assert_true(watch(&marks, 7));
	lost_marks_see(&marks, &host_info, check.now);
	lost_marks_see_clients(&marks, idle_if, &is_idle);
	lost_marks_raise(&marks, &check);
	problems_commit(&check);
	return problems.counts[PROBLEM_MARK_UNSET];
}

static void a_mark_needs_a_rule_or_a_packet(void **state)
{
	assert_int_equal(unset_with(firewall(RULE(.mark = 8), 0), true), 2);
	assert_int_equal(unset_with(firewall(NULL, 0), false), 0);
	assert_int_equal(unset_with(firewall(RULE(.mark = 7), 0), true), 0);
	assert_int_equal(unset_with(firewall(RULE(.mark = 7, .chain = IP6), 0), true), 0);
	assert_int_equal(unset_with(firewall(NULL, 1), true), 0);
}

static void a_mark_is_forgotten_with_its_service(void **state)
{
	CLEANUP(lost_marks_fini) struct lost_marks marks = seen(0);

	assert_false(watch(&marks, 7));
	assert_int_equal(lost_with(&marks, 30, firewall(NULL, 0)), 2);
	assert_false(watch(&marks, 0));
	assert_int_equal(lost_at(&marks, 61, firewall(NULL, 0)), 0);
	assert_true(watch(&marks, 7));
	assert_int_equal(lost_with(&marks, 90, firewall(NULL, 0)), 0);
}

static void each_family_needs_a_rule(void **state)
{
	CLEANUP(lost_marks_fini) struct lost_marks marks = seen(0);

	assert_int_equal(lost_with(&marks, 30, firewall(RULE(.mark = 7, .chain = IP6), 0)), 1);
	assert_int_equal(lost_with(&marks, 90, firewall(RULE(.mark = 7, .goal.to.ip.family = AF_INET), 0)), 1);
}

static void only_a_new_computed_mark_replaces_a_rule(void **state)
{
	CLEANUP(lost_marks_fini) struct lost_marks marks = seen(1);

	assert_int_equal(lost_with(&marks, 30, firewall(NULL, 2)), 0);
	assert_int_equal(lost_with(&marks, 90, firewall(NULL, 1)), 2);
	assert_int_equal(lost_at(&marks, 121, firewall(NULL, 2)), 0);
}

static void a_failed_read_changes_nothing(void **state)
{
	char error[] = "cannot be read", tables[] = "mangle";
	const struct host_info failures[] = { { .foreign_error = error }, { .texts[TEXT_IP6TABLES] = tables } };

	for (size_t i = 0; i < ARRAY_SIZE(failures); i++) {
		CLEANUP(lost_marks_fini) struct lost_marks marks = seen(0);

		assert_int_equal(lost_with(&marks, 30, failures[i]), 0);
		assert_int_equal(lost_with(&marks, 90, firewall(NULL, 0)), 2);
		assert_int_equal(lost_with(&marks, 150, failures[i]), 2);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_rule_is_lost_until_it_returns), cmocka_unit_test(a_rule_that_was_never_seen_is_not_lost),
		cmocka_unit_test(a_mark_needs_a_rule_or_a_packet), cmocka_unit_test(a_mark_is_forgotten_with_its_service),
		cmocka_unit_test(each_family_needs_a_rule),        cmocka_unit_test(only_a_new_computed_mark_replaces_a_rule),
		cmocka_unit_test(a_failed_read_changes_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
