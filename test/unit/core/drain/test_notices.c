/* The pace and the order of notices. */
#include "core/drain/notices.h"

#include "core/model/policy.h"
#include "test/unit/support/unit.h"

#define MANY 100000

struct sent {
	struct mono now;
	size_t rounds[3];
	int64_t first_ms, lone_ms; /* when the last client of the large cut, and that of the small one, first heard */
};

static void note(void *ctx, struct notice *notice, enum notice_cause cause, unsigned round)
{
	struct sent *sent = ctx;

	assert_in_range(round, 0, 2);
	sent->rounds[round]++;
	if (!round)
		*(cause == NOTICE_CUT ? &sent->first_ms : &sent->lone_ms) = sent->now.ms;
}

static size_t add(struct notices *notices, size_t n, enum notice_cause cause, int64_t ms)
{
	struct notice_list list = { { xzalloc(n * sizeof(struct notice)), n, n } };

	return notices_add(notices, &list, cause, (struct mono){ ms });
}

static void a_large_cut_is_paced_and_its_repetitions_delay_nobody(void **state)
{
	struct notices notices = { 0 };
	struct sent sent = { 0 };

	assert_int_equal(add(&notices, MANY, NOTICE_CUT, 0), MANY);
	assert_int_equal(add(&notices, 1, NOTICE_CUT_LIVE, 6000), 1);
	while (mono_set(sent.now)) {
		const size_t before = sent.rounds[0] + sent.rounds[1] + sent.rounds[2];
		const struct mono due = notices_send(&notices, note, &sent, sent.now);

		assert_true(!mono_set(due) || due.ms > sent.now.ms);
		(void)notices_send(&notices, note, &sent, sent.now); /* another turn sends no more */
		assert_in_range(sent.rounds[0] + sent.rounds[1] + sent.rounds[2] - before, 0, 100);
		sent.now = due;
	}
	for (size_t i = 0; i < ARRAY_SIZE(sent.rounds); i++)
		assert_int_equal(sent.rounds[i], MANY + 1);
	assert_in_range(sent.first_ms, 2000, 5000); /* a deleted Service keeps its address for 10 s */
	assert_in_range(sent.lone_ms, 6020, 6030);
	notices_fini(&notices);
}

static void the_queue_is_bounded(void **state)
{
	struct notices notices = { .n = 1000000 };

	assert_int_equal(add(&notices, 1, NOTICE_CUT, 0), 0);
	notices_fini(&notices);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_large_cut_is_paced_and_its_repetitions_delay_nobody),
		cmocka_unit_test(the_queue_is_bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
