/* The order of checks. */
#include "core/drain/check_queue.h"

#include "test/unit/support/unit.h"

#define PRIME 101

static void checks_come_in_the_order_of_time(void **state)
{
	struct check_queue queue = { 0 };

	for (int i = 1; i <= PRIME; i++)
		check_queue_add(&queue, (struct queued_check){ { i * 37 % PRIME }, { .port = (uint16_t)(i * 37 % PRIME) } });
	for (int i = 0; i < PRIME; i++) {
		assert_int_equal(check_queue_due(&queue).ms, i);
		assert_int_equal(check_queue_take(&queue).vs.port, i);
	}
	assert_false(mono_set(check_queue_due(&queue)));
	free(queue.heap.v);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(checks_come_in_the_order_of_time) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
