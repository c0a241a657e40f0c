#include "core/drain/drain.h"
#include "core/model/policy.h"
#include "test/unit/support/unit.h"

#define NEVER (-1)

/* The kernel acknowledged weight 0 at 1000. deadline, zero_since and the reading are as given. */
static const struct {
	const char *name;
	int64_t deadline, zero_since, dumped, now;
	uint32_t active, inactive;
	enum drain_verdict verdict;
} cases[] = {
	{ "never read", NEVER, NEVER, NEVER, 1000, 0, 0, DRAIN_SETTLE },
	{ "a zero counted before weight 0 proves nothing", NEVER, NEVER, 999, 1010, 0, 0, DRAIN_SETTLE },
	{ "a zero of the same instant proves nothing", NEVER, 990, 1000, 1010, 0, 0, DRAIN_SETTLE },
	{ "first zero", NEVER, 1010, 1010, 1010, 0, 0, DRAIN_SETTLE },
	{ "second zero too early", NEVER, 1010, 1019, 1019, 0, 0, DRAIN_SETTLE },
	{ "second zero", NEVER, 1010, 1020, 1020, 0, 0, DRAIN_DELETE },
	{ "active", NEVER, NEVER, 1020, 1020, 1, 0, DRAIN_KEEP },
	{ "only inactive holds too", NEVER, NEVER, 1020, 1020, 0, 1, DRAIN_KEEP },
	{ "limit not yet", 2000, NEVER, 1999, 1999, 1, 0, DRAIN_KEEP },
	{ "limit", 2000, NEVER, 1999, 2000, 1, 0, DRAIN_FORCE },
};

static void verdicts(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct drain d;

		drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
		d.deadline.ms = cases[i].deadline;
		d.zero_since.ms = cases[i].zero_since;
		d.counted_at.ms = cases[i].dumped;
		if (drain_judge(&d, cases[i].active, cases[i].inactive, (struct mono){ cases[i].now }) != cases[i].verdict)
			fail_msg("%s", cases[i].name);
	}
}

/* An operator drain keeps an empty server, also after its limit. At the limit remaining
 * connections are cut. */
static void kept_when_it_is_empty(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	d.wanted = true;
	d.counted_at.ms = 3000;
	d.zero_since.ms = 2995;
	assert_int_equal(drain_judge(&d, 0, 0, d.counted_at), DRAIN_SETTLE);
	d.zero_since.ms = 2000;
	assert_int_equal(drain_judge(&d, 0, 0, d.counted_at), DRAIN_DRAINED);
	d.deadline.ms = 2500;
	assert_int_equal(drain_judge(&d, 0, 0, d.counted_at), DRAIN_DRAINED);
	assert_int_equal(drain_judge(&d, 1, 0, d.counted_at), DRAIN_FORCE);
}

static void a_parked_server_meets_its_limit_only_with_connections(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 0 }, (struct mono){ 1000 }, LIMIT_NONE);
	d.parked = true;
	d.deadline.ms = 500;
	assert_int_equal(drain_judge(&d, 0, 0, (struct mono){ 1000 }), DRAIN_SETTLE);
	assert_int_equal(drain_judge(&d, 1, 0, (struct mono){ 1000 }), DRAIN_FORCE);
	d.zero_since.ms = 1010;
	d.counted_at.ms = 1020;
	assert_int_equal(drain_judge(&d, 0, 0, (struct mono){ 1020 }), DRAIN_DRAINED);
}

static void note(struct drain *d, int64_t at, uint32_t active, uint32_t inactive, uint32_t before)
{
	drain_note(d, active, inactive, (struct mono){ at }, before, 1000);
}

static void checks_are_fast_then_slow(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	assert_int_equal(d.next_check.ms, 1010);
	note(&d, 1010, 1, 2, 1);
	assert_int_equal(d.active_start, 1);
	assert_int_equal(d.inactive_start, 2);
	assert_int_equal(d.next_check.ms, 1060);
	note(&d, 1060, 1, 0, 1);
	assert_int_equal(d.next_check.ms, 1310);
	note(&d, 1310, 1, 0, 1);
	assert_int_equal(d.next_check.ms, 2000); /* from now on checks happen on whole seconds, together with those of other drains */
	note(&d, 2310, 0, 1, 1);
	assert_int_equal(d.next_check.ms, 3000);
	note(&d, 3310, 0, 0, 0);
	assert_int_equal(d.next_check.ms, 3320); /* the first zero: the second read follows soon */
	note(&d, 3320, 0, 0, 0);
	assert_false(d.dropped_at_once);
	assert_int_equal(d.active_start, 1);
	assert_int_equal(d.next_check.ms, 4000); /* zero twice but not deleted yet: the next read waits */
}

static void a_connection_breaks_the_row_of_zeros(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	note(&d, 1010, 0, 0, 0);
	note(&d, 1015, 1, 0, 0);
	note(&d, 1030, 0, 0, 1);
	note(&d, 1035, 0, 0, 0);
	assert_int_equal(drain_judge(&d, 0, 0, d.counted_at), DRAIN_SETTLE);
}

static void idle_expiry_is_told_from_emptiness(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	note(&d, 1010, 3, 0, 3);
	note(&d, 2010, 0, 0, 3);
	note(&d, 2020, 0, 0, 0);
	assert_true(d.dropped_at_once);
}

static void an_old_reading_is_not_taken(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	note(&d, 1000, 0, 0, 0);
	assert_false(mono_set(d.zero_since));
	assert_false(d.counted);
}

static void one_dear_check_does_not_slow_the_rest(void **state)
{
	int64_t cost = 0;

	(void)state;
	for (int i = 0; i < 200; i++)
		cost = drain_cost(cost, 2000);
	assert_in_range(cost, 1900, 2000);
	cost = drain_cost(cost, 500000); /* the machine was busy with something else */
	assert_in_range(cost, 1900, 2300);
	assert_int_equal(drain_period_ms(2, cost), 1000);
	for (int i = 0; i < 200; i++)
		cost = drain_cost(cost, 50);
	assert_in_range(cost, 50, 60);
}

static void many_checks_take_one_percent(void **state)
{
	(void)state;
	assert_int_equal(drain_period_ms(0, 0), 1000);
	assert_int_equal(drain_period_ms(100, 60), 1000);
	assert_int_equal(drain_period_ms(1000, 50), 7500);
	assert_int_equal(drain_period_ms(5000, 200), 150000);
}

static void an_abandoned_wait_pays_for_no_more_reads(void **state)
{
	struct drain d;

	drain_begin(&d, (struct mono){ 0 }, (struct mono){ 0 }, LIMIT_NONE);
	for (int64_t s = 1; s <= 90; s++) {
		drain_take_interest(&d, s <= 60 ? INTEREST_WAIT : INTEREST_VIEW);
		drain_note(&d, 0, 1, (struct mono){ s * 1000 }, 0, 1000);
		assert_true(s > 70 || d.interest == INTEREST_WAIT);
	}
	assert_int_equal(d.interest, INTEREST_VIEW);
}

static void count(struct drain *d, uint32_t sessions, uint32_t inactive, int64_t at_ms)
{
	drain_note_sessions(d, sessions);
	drain_note(d, 0, inactive, (struct mono){ at_ms }, 0, 1000);
}

static void a_session_voids_the_proof_that_all_have_closed(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	drain_all_closed(&d, 2, 0, true, (struct mono){ 1000 });
	count(&d, 0, 2, 2000);
	assert_true(d.only_closed);
	count(&d, 1, 2, 3000);
	count(&d, 0, 2, 4000);
	count(&d, 0, 2, 5000);
	assert_false(d.only_closed);
	assert_int_equal(drain_judge(&d, 0, 2, (struct mono){ 5000 }), DRAIN_KEEP);
}

static void an_early_count_rules_out_no_session(void **state)
{
	struct drain d;

	(void)state;
	drain_begin(&d, (struct mono){ 1000 }, (struct mono){ 1000 }, LIMIT_NONE);
	assert_false(drain_has_no_sessions(&d));
	count(&d, 0, 0, 1001);
	assert_false(drain_has_no_sessions(&d));
	count(&d, 0, 0, 1000 + DRAIN_TWICE_MS);
	assert_true(drain_has_no_sessions(&d));
	drain_again(&d, (struct mono){ 2000 });
	assert_false(drain_has_no_sessions(&d));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_abandoned_wait_pays_for_no_more_reads),
		cmocka_unit_test(a_session_voids_the_proof_that_all_have_closed),
		cmocka_unit_test(an_early_count_rules_out_no_session),
		cmocka_unit_test(a_parked_server_meets_its_limit_only_with_connections),
		cmocka_unit_test(verdicts), cmocka_unit_test(kept_when_it_is_empty), cmocka_unit_test(checks_are_fast_then_slow), cmocka_unit_test(a_connection_breaks_the_row_of_zeros),
		cmocka_unit_test(idle_expiry_is_told_from_emptiness), cmocka_unit_test(an_old_reading_is_not_taken),
		cmocka_unit_test(one_dear_check_does_not_slow_the_rest), cmocka_unit_test(many_checks_take_one_percent),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
