/* The table of verdicts keeps only what is not healthy, and keeps Services and protocols apart. */
#include "core/health/verdicts.h"
#include "test/unit/support/unit.h"

static const struct mono first = { 1000 }, later = { 2000 };

static void a_check_belongs_to_one_service(void **state)
{
	const struct rs_key rs = rs_of("10.1.0.5:80"), other = rs_of("10.1.0.6:80");
	CLEANUP(verdicts_fini) struct verdicts verdicts = { 0 };

	assert_true(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_FAILS, first));
	assert_false(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_FAILS, later));
	assert_int_equal(verdict_find(verdicts_of(&verdicts, "a/b"), &rs)->check_since.ms, first.ms);
	assert_int_equal(verdicts_check(&verdicts, "a/b", &rs), VERDICT_FAILS);
	assert_int_equal(verdicts_check(&verdicts, "a/c", &rs), VERDICT_PASSES);
	assert_int_equal(verdicts_check(&verdicts, "a/b", &other), VERDICT_PASSES);
	assert_int_equal(verdicts_check(&verdicts, NULL, &rs), VERDICT_PASSES);
	assert_true(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_UNCHECKED, later));
	assert_int_equal(verdicts_of(&verdicts, "a/b")->n_failing, 0);
	assert_int_equal(verdicts_of(&verdicts, "a/b")->n_unchecked, 1);
	assert_true(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_PASSES, later));
	assert_null(verdicts_of(&verdicts, "a/b"));
}

static void an_ejection_belongs_to_one_protocol(void **state)
{
	const struct rs_key rs = rs_of("10.1.0.5:53");
	struct ejected ejected = { .cause = EJECTED_SILENT };
	CLEANUP(verdicts_fini) struct verdicts verdicts = { 0 };
	const struct verdict *verdict;

	assert_true(verdicts_set_ejected(&verdicts, "a/b", PROTO_TCP, &rs, &ejected, first));
	assert_false(verdicts_set_ejected(&verdicts, "a/b", PROTO_TCP, &rs, &ejected, later));
	ejected.firm = true;
	assert_true(verdicts_set_ejected(&verdicts, "a/b", PROTO_TCP, &rs, &ejected, later));
	assert_true(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_FAILS, later));
	assert_true(verdicts_set_check(&verdicts, "a/b", &rs, VERDICT_PASSES, later));
	verdict = verdict_find(verdicts_of(&verdicts, "a/b"), &rs);
	assert_true(verdict_ejected(verdict, PROTO_TCP, false)->firm);
	assert_int_equal(verdict_ejected(verdict, PROTO_TCP, false)->since.ms, first.ms);
	assert_int_equal(verdict_ejected(verdict, PROTO_UDP, false)->cause, EJECTED_NOT);
	assert_int_equal(verdict_ejected(verdict, PROTO_SCTP, false)->cause, EJECTED_NOT);
	assert_true(verdicts_set_ejected(&verdicts, "a/b", PROTO_TCP, &rs, &(struct ejected){ 0 }, later));
	assert_null(verdicts_of(&verdicts, "a/b"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_check_belongs_to_one_service), cmocka_unit_test(an_ejection_belongs_to_one_protocol),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
