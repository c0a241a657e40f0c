/* The limits for reads of the IPVS table. */
#include "core/drain/read_budget.h"
#include "test/unit/support/unit.h"

/* Reads a table that takes linear_ms + square_ms in all. Returns the milliseconds that were spent in vain. */
static int64_t wasted_ms(int64_t entries, int64_t linear_ms, int64_t square_ms)
{
	struct read_budget budget = { .read = { 1, 9000000 }, .sample = { 1, 9000000 } };

	read_budget_begin(&budget);
	for (int64_t rows = 40; rows <= entries; rows += 40) {
		const int64_t us = (linear_ms * 1000 + square_ms * 1000 * rows / entries) * rows / entries;

		read_budget_note(&budget, (struct read_cost){ 40, us - budget.read.us });
		if (!read_budget_suffices(&budget, INTEREST_WAIT, (uint64_t)entries))
			return us / 1000;
	}
	return 0;
}

static void a_read_that_cannot_finish_wastes_at_most_two_seconds(void **state)
{
	for (int64_t square_ms = 1000; square_ms < 1000000; square_ms += square_ms / 10) {
		assert_in_range(wasted_ms(100000, 0, square_ms), 0, 2000);
		assert_in_range(wasted_ms(200000, 1000, square_ms), 0, 2000);
	}
	assert_int_not_equal(wasted_ms(100000, 0, 20000), 0);
}

static void a_read_that_can_finish_goes_on(void **state)
{
	assert_int_equal(wasted_ms(100000, 500, 11000), 0);
	assert_int_equal(wasted_ms(100000, 3000, 8000), 0);
	assert_int_equal(wasted_ms(3000000, 14000, 0), 0); /* Linux 7.2 */
}

static void a_slow_moment_does_not_end_a_linear_read(void **state)
{
	struct read_budget budget = { 0 };

	read_budget_note(&budget, (struct read_cost){ 100000, 500000 });
	read_budget_note(&budget, (struct read_cost){ 150000, 1000000 });
	assert_true(read_budget_suffices(&budget, INTEREST_WAIT, 2000000));
}

static void a_hopeless_read_ends_early_and_is_not_repeated(void **state)
{
	struct read_budget budget = { .read = { 14000, 2000000 } };
	const struct mono now = { 1000 }, later = { 600000 };

	assert_true(read_budget_suffices(&budget, INTEREST_WAIT, 24000));
	assert_false(read_budget_suffices(&budget, INTEREST_WAIT, 240000));
	read_budget_give_up(&budget, INTEREST_WAIT, 240000, now);
	assert_false(read_budget_allows(&budget, INTEREST_WAIT, 230000, later));
	assert_false(read_budget_allows(&budget, INTEREST_VIEW, 230000, later));
	assert_true(read_budget_allows(&budget, INTEREST_WAIT, 24000, later));
}

static void a_view_that_gives_up_stops_no_wait(void **state)
{
	struct read_budget budget = { .read = { 24000, 1100000 } };
	const struct mono now = { 1000 };

	assert_false(read_budget_suffices(&budget, INTEREST_VIEW, 24000));
	read_budget_give_up(&budget, INTEREST_VIEW, 24000, now);
	read_budget_charge(&budget, now);
	assert_true(read_budget_allows(&budget, INTEREST_WAIT, 24000, now));
}

static void reads_in_a_row_settle_at_a_tenth_of_a_cpu(void **state)
{
	struct read_budget budget = { .read.us = 6000000 };
	int reads = 0;

	for (struct mono now = { 0 }; now.ms < 6000000; now.ms += 6000) {
		if (read_budget_allows(&budget, INTEREST_WAIT, 24000, now)) {
			read_budget_charge(&budget, mono_after(now, 6000));
			reads++;
		} else {
			assert_true(reads >= 6); /* two for each of three servers */
		}
	}
	assert_in_range(reads, 100, 108);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_read_that_cannot_finish_wastes_at_most_two_seconds),
		cmocka_unit_test(a_read_that_can_finish_goes_on),
		cmocka_unit_test(a_slow_moment_does_not_end_a_linear_read),
		cmocka_unit_test(a_hopeless_read_ends_early_and_is_not_repeated),
		cmocka_unit_test(a_view_that_gives_up_stops_no_wait),
		cmocka_unit_test(reads_in_a_row_settle_at_a_tenth_of_a_cpu),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
