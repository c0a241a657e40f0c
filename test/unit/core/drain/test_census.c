/* What counts as proof that a connection has closed, also when reads of IPVS skip rows. */
#include "core/drain/census.h"
#include "test/unit/support/unit.h"

#define FLOW(...) (&(const struct flow){ .state = __VA_ARGS__ })

static void note(struct census *census, const struct flow *tracked, const struct flow *row, int64_t now_s)
{
	census_note(census, &(struct flow){ .port = 40000 }, tracked, row, (struct mono){ (1000 + now_s) * 1000 });
}

/* A complete read skips the row. Returns whether that ends the wait. */
static bool miss(struct census *census, const struct flow *tracked)
{
	struct flow client;
	size_t at = 0;

	census->reads++;
	if (census_next_to_fetch(census, &at, &client))
		note(census, tracked, NULL, 0);
	return census_all_closed(census, 1);
}

static void both_tables_have_to_agree(void **state)
{
	const struct {
		const char *name;
		const struct flow *tracked, *row;
		enum census_state state;
	} cases[] = {
		{ "a normal close", FLOW(FLOW_TIME_WAIT), FLOW(FLOW_TIME_WAIT), CENSUS_CLOSED },
		{ "a reset", FLOW(FLOW_CLOSE, .unheard = true), FLOW(FLOW_CLOSE), CENSUS_CLOSED },
		{ "a reset handshake", FLOW(FLOW_CLOSE, .never_established = true), FLOW(FLOW_SYN), CENSUS_CLOSED },
		{ "a refusal", NULL, FLOW(FLOW_CLOSE), CENSUS_CLOSED },
		{ "an old reset handshake", NULL, FLOW(FLOW_SYN, .idle_s = 10), CENSUS_CLOSED },
		{ "a slow handshake", FLOW(FLOW_SYN), FLOW(FLOW_SYN, .idle_s = 10), CENSUS_OPEN },
		{ "no row yet", FLOW(FLOW_TIME_WAIT, .idle_s = 20), NULL, CENSUS_UNCONFIRMED },
		{ "a repeated FIN", FLOW(FLOW_TIME_WAIT), FLOW(FLOW_OTHER), CENSUS_OPEN_IN_IPVS },
		{ "a lost response", FLOW(FLOW_TIME_WAIT, .unheard = true), FLOW(FLOW_TIME_WAIT), CENSUS_OPEN },
		{ "a lost upload", FLOW(FLOW_TIME_WAIT, .unanswered = true), FLOW(FLOW_TIME_WAIT), CENSUS_OPEN },
		{ "a reset that fools IPVS", FLOW(FLOW_ESTABLISHED), FLOW(FLOW_CLOSE), CENSUS_OPEN },
		{ "a reset that fools conntrack", FLOW(FLOW_CLOSE), FLOW(FLOW_ESTABLISHED), CENSUS_OPEN_IN_IPVS },
		{ "a FIN in the handshake", FLOW(FLOW_TIME_WAIT, .never_established = true), FLOW(FLOW_TIME_WAIT),
		  CENSUS_UNPROVABLE },
		{ "flushed", NULL, FLOW(FLOW_TIME_WAIT), CENSUS_UNCONFIRMED },
		{ "picked up", FLOW(FLOW_TIME_WAIT, .picked_up = true), FLOW(FLOW_TIME_WAIT), CENSUS_UNCONFIRMED },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(census_fini) struct census census = { 0 };

		note(&census, cases[i].tracked, cases[i].row, 0);
		if (census.n[cases[i].state] != 1 || census_all_closed(&census, 1) != (cases[i].state == CENSUS_CLOSED))
			fail_msg("%s", cases[i].name);
	}
}

static void a_skipped_row_does_not_hide_a_half_close(void **state)
{
	const struct flow *tracked = FLOW(FLOW_TIME_WAIT, .client_ended = true, .idle_s = 60);
	CLEANUP(census_fini) struct census census = { 0 };

	note(&census, tracked, NULL, 0);
	for (int i = 0; i < 5; i++)
		assert_false(miss(&census, tracked));
	assert_true(miss(&census, FLOW(FLOW_TIME_WAIT, .client_ended = true, .idle_s = 70)));
}

static void an_open_row_has_to_be_missed_twice(void **state)
{
	CLEANUP(census_fini) struct census census = { 0 };

	note(&census, NULL, FLOW(FLOW_OTHER), 0);
	census.reads++;
	assert_false(miss(&census, NULL));
	assert_true(miss(&census, NULL));
}

static void a_repeated_row_counts_once(void **state)
{
	CLEANUP(census_fini) struct census census = { 0 };

	for (int i = 0; i < 2; i++)
		note(&census, FLOW(FLOW_CLOSE), FLOW(FLOW_SYN), 0);
	assert_false(census_all_closed(&census, 2));
	assert_int_equal(census.active[CENSUS_CLOSED], 1);
}

static void pauses_between_retransmissions_are_no_silence(void **state)
{
	CLEANUP(census_fini) struct census census = { 0 };
	uint32_t sent_s = 0;

	for (uint32_t now_s = 0; now_s < 120; now_s++) {
		sent_s = now_s == 2 * sent_s + 1 ? now_s : sent_s;
		note(&census, NULL, FLOW(FLOW_TIME_WAIT, .idle_s = now_s - sent_s), now_s);
		assert_false(census_all_closed(&census, 1));
	}
}

static void a_close_that_fast_open_hides_is_counted_but_not_proved(void **state)
{
	CLEANUP(census_fini) struct census census = { 0 };

	note(&census, FLOW(FLOW_CLOSE_WAIT, .client_ended = true), NULL, 0);
	assert_int_equal(census.half_closed, 0); /* most servers close a moment later */
	for (int i = 0; i < 2; i++)
		note(&census, FLOW(FLOW_CLOSE_WAIT, .client_ended = true, .idle_s = 5), FLOW(FLOW_TIME_WAIT), 5);
	assert_int_equal(census.half_closed, 1);
	assert_false(census_all_closed(&census, 1));
	note(&census, NULL, NULL, 120);
	assert_int_equal(census.half_closed, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_tables_have_to_agree),
		cmocka_unit_test(a_skipped_row_does_not_hide_a_half_close),
		cmocka_unit_test(an_open_row_has_to_be_missed_twice),
		cmocka_unit_test(a_repeated_row_counts_once),
		cmocka_unit_test(pauses_between_retransmissions_are_no_silence),
		cmocka_unit_test(a_close_that_fast_open_hides_is_counted_but_not_proved),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
