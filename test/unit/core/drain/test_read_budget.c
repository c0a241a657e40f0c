/* The limits for reads of the IPVS table. */
#include "core/drain/read_budget.h"
#include "test/unit/support/unit.h"

static void a_hopeless_read_ends_early_and_is_not_repeated(void **state)
{
	struct read_budget budget = { .cost_us = 2000000 };
	const struct mono now = { 1000 }, later = { 600000 };

	assert_true(read_budget_suffices(&budget, INTEREST_WAIT, 24000, 14000));
	assert_false(read_budget_suffices(&budget, INTEREST_WAIT, 240000, 14000));
	read_budget_give_up(&budget, INTEREST_WAIT, 240000, now);
	assert_false(read_budget_allows(&budget, INTEREST_WAIT, 230000, later));
	assert_false(read_budget_allows(&budget, INTEREST_VIEW, 230000, later));
	assert_true(read_budget_allows(&budget, INTEREST_WAIT, 24000, later));
}

static void a_view_that_gives_up_stops_no_wait(void **state)
{
	struct read_budget budget = { .cost_us = 1100000 };
	const struct mono now = { 1000 };

	assert_false(read_budget_suffices(&budget, INTEREST_VIEW, 24000, 24000));
	read_budget_give_up(&budget, INTEREST_VIEW, 24000, now);
	read_budget_charge(&budget, now);
	assert_true(read_budget_allows(&budget, INTEREST_WAIT, 24000, now));
}

static void reads_in_a_row_settle_at_a_tenth_of_a_cpu(void **state)
{
	struct read_budget budget = { .cost_us = 6000000 };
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
		cmocka_unit_test(a_hopeless_read_ends_early_and_is_not_repeated),
		cmocka_unit_test(a_view_that_gives_up_stops_no_wait),
		cmocka_unit_test(reads_in_a_row_settle_at_a_tenth_of_a_cpu),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
