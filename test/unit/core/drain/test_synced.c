/* What the reads of the IPVS table prove about a server's synced connections. */
#include "core/drain/synced.h"
#include "test/unit/support/unit.h"

/* One letter for each read: empty, found, given up for a wait or a view, given up without a daemon, given up after a find.
 * A dot is a long pause. */
static enum drain_hold after(const char *reads)
{
	const struct synced_count none = { 0 }, one = { 1, 1 };
	struct synced synced = { 0 };
	struct mono now = { 1000 };

	for (; *reads; reads++) {
		if (*reads == '.')
			now.ms += SYNCED_VALID_MS + 1;
		else if (*reads == 'e' || *reads == 'f')
			synced_note_read(&synced, *reads == 'f' ? one : none, now);
		else
			synced_note_failure(&synced, *reads == 'p' ? one : none, *reads == 'v' ? INTEREST_VIEW : INTEREST_WAIT,
					    *reads != 'd', now);
	}
	return synced_progress(&synced).hold;
}

static void only_two_empty_reads_in_a_row_are_proof(void **state)
{
	static const struct {
		const char *reads;
		enum drain_hold hold;
	} cases[] = {
		{ "", HOLD_CHECKING },    { "e", HOLD_CHECKING }, { "ee", HOLD_NONE },    { "eef", HOLD_SYNCED },
		{ "efe", HOLD_CHECKING }, { "fee", HOLD_NONE },   { "w", HOLD_UNKNOWN },  { "ew", HOLD_UNKNOWN },
		{ "v", HOLD_UNCHECKED },  { "fw", HOLD_SYNCED },  { "eep", HOLD_SYNCED }, { "eew", HOLD_NONE },
		{ "ee.w", HOLD_UNKNOWN }, { "wee", HOLD_NONE },   { "d", HOLD_NONE },     { "fd", HOLD_SYNCED },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (after(cases[i].reads) != cases[i].hold)
			fail_msg("after \"%s\": %s", cases[i].reads, WORD_OF(DRAIN_HOLDS, after(cases[i].reads)));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(only_two_empty_reads_in_a_row_are_proof) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
