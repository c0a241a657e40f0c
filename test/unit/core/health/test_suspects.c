/* How findings eject a suspect and bring it back. */
#include "core/health/suspects.h"
#include "test/unit/support/unit.h"

#define BACKENDS 4

static struct mono now = { 100000 };

/* NULL: the report was ignored. */
static struct suspect *reported(struct suspects *suspects, const char *service, uint16_t port)
{
	const struct report report = { .vs.proto = PROTO_TCP, .rs = { .ip = ip_of("10.1.0.5"), .port = port } };

	suspects_report(suspects, service, "http", &report, now);
	return suspects_find(suspects, service, PROTO_TCP, &report.rs);
}

static enum ejection conclude(struct suspects *suspects, struct suspect *s, enum finding_of_round found)
{
	round_begin(&s->round, now);
	suspects_conclude(suspects, s, found, BACKENDS, now);
	return s->why;
}

static int64_t seconds_until_it_returns(struct suspects *suspects, struct suspect *s)
{
	int64_t seconds = 0;

	for (; conclude(suspects, s, FOUND_WORKING); seconds++)
		now.ms += 1000;
	return seconds;
}

static void probation_doubles_up_to_a_limit(void **state)
{
	static const int64_t seconds[] = { 0, 2, 4, 8, 16, 32, 32 };
	CLEANUP(suspects_fini) struct suspects suspects = { 0 };
	struct suspect *s = reported(&suspects, "a/b", 80);

	for (size_t i = 0; i < ARRAY_SIZE(seconds); i++) {
		assert_int_equal(conclude(&suspects, s, FOUND_REFUSING), EJECTED_REFUSES);
		assert_int_equal(seconds_until_it_returns(&suspects, s), seconds[i]);
	}
	assert_int_equal(suspects.ejections, ARRAY_SIZE(seconds));
	assert_int_equal(suspects_tidy(&suspects, s, now).ms, now.ms + SUSPECT_RELAPSE_MS);
	now.ms += SUSPECT_RELAPSE_MS;
	assert_false(mono_set(suspects_tidy(&suspects, s, now)));
	assert_int_equal(suspects.all.n, 0);
}

static void a_failure_starts_the_probation_again(void **state)
{
	CLEANUP(suspects_fini) struct suspects suspects = { 0 };
	struct suspect *s = reported(&suspects, "a/b", 80);

	assert_true(conclude(&suspects, s, FOUND_SILENT));
	assert_false(conclude(&suspects, s, FOUND_WORKING));
	assert_true(conclude(&suspects, s, FOUND_SILENT));
	assert_true(conclude(&suspects, s, FOUND_WORKING));
	now.ms += SUSPECT_PROBATION_MS;
	assert_true(conclude(&suspects, s, FOUND_NO_PROOF));
	assert_int_equal(seconds_until_it_returns(&suspects, s), 2);
}

static void only_silent_siblings_make_it_spared(void **state)
{
	CLEANUP(suspects_fini) struct suspects suspects = { 0 };

	assert_true(conclude(&suspects, reported(&suspects, "a/b", 1), FOUND_SILENT));
	assert_true(conclude(&suspects, reported(&suspects, "a/b", 2), FOUND_SILENT));
	assert_false(conclude(&suspects, reported(&suspects, "a/b", 3), FOUND_SILENT));
	assert_true(conclude(&suspects, reported(&suspects, "a/c", 3), FOUND_SILENT));
	assert_true(conclude(&suspects, reported(&suspects, "a/b", 3), FOUND_REFUSING));
}

static void a_node_is_dead_while_one_backend_says_so(void **state)
{
	CLEANUP(suspects_fini) struct suspects suspects = { 0 };
	struct suspect *a = reported(&suspects, "a/b", 80), *b = reported(&suspects, "a/c", 80);

	a->node = b->node = 7;
	assert_int_equal(conclude(&suspects, a, FOUND_DEAD_NODE), EJECTED_NODE);
	assert_int_equal(conclude(&suspects, b, FOUND_DEAD_NODE), EJECTED_NODE);
	assert_false(suspects_node_is_dead(&suspects, 8));
	suspects_dismiss(&suspects, a);
	assert_true(suspects_node_is_dead(&suspects, 7));
	assert_false(conclude(&suspects, b, FOUND_WORKING));
	assert_false(suspects_node_is_dead(&suspects, 7));
}

static void their_number_is_limited(void **state)
{
	CLEANUP(suspects_fini) struct suspects suspects = { 0 };

	for (uint16_t port = 1; port <= SUSPECTS_MAX; port++)
		assert_non_null(reported(&suspects, "a/b", port));
	assert_null(reported(&suspects, "a/c", 1));
	assert_false(conclude(&suspects, reported(&suspects, "a/b", 1), FOUND_WORKING));
	assert_false(mono_set(suspects_tidy(&suspects, suspects_find(&suspects, "a/b", PROTO_TCP, &(struct rs_key){
		.ip = ip_of("10.1.0.5"), .port = 1 }), now)));
	assert_non_null(reported(&suspects, "a/c", 1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(probation_doubles_up_to_a_limit), cmocka_unit_test(a_failure_starts_the_probation_again),
		cmocka_unit_test(only_silent_siblings_make_it_spared), cmocka_unit_test(a_node_is_dead_while_one_backend_says_so),
		cmocka_unit_test(their_number_is_limited),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
