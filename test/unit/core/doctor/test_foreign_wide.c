/* Which virtual servers with a firewall mark or port 0 are named, and how gravely. */
#include "test/unit/support/unit.h"

#include "core/doctor/doctor.h"

#include <string.h>
#include <sys/socket.h>

#define NONE DOCTOR_OK
enum { BASE, BELOW, FORWARD };

static struct vs_key key_of(const char *text)
{
	struct vs_key key;

	assert_int_equal(vs_parse(text, &key), 0);
	return key;
}

static struct foreign_goal to(const char *text)
{
	const struct vs_key key = key_of(text);

	return (struct foreign_goal){ .to = { key.ip, 32 }, .proto = key.proto, .port_from = key.port, .port_to = key.port };
}

/* The level of the only finding. advice: a part of it. */
static enum doctor_level judge(struct vs_key vs, const struct foreign_rule *rules, size_t n, const char *advice)
{
	static const enum filter_hook hooks[] = { [BASE] = HOOK_PREROUTING, [BELOW] = HOOK_NONE, [FORWARD] = HOOK_FORWARD };
	struct findings found = { 0 };
	struct host_info host = { 0 };
	enum doctor_level level;

	for (size_t i = 0; i < ARRAY_SIZE(hooks); i++)
		*vec_push(&host.foreign.chains) = (struct foreign_chain){ "inet", xstrdup("t"), xstrdup("c"), .hook = hooks[i] };
	for (size_t i = 0; i < n; i++)
		*vec_push(&host.foreign.rules) = rules[i];
	*vec_push(&host.services) = key_of("10.96.0.10:80/tcp");
	*vec_push(&host.services) = key_of("[2001:db8::10]:53/udp");
	*vec_push(&host.foreign_wide.list) = vs;
	doctor_judge_foreign_wide(&host, &found);
	assert_in_range(found.rows.n, 0, 1);
	level = found.rows.n ? found.rows.v[0].level : NONE;
	if (found.rows.n)
		assert_non_null(strstr(found.rows.v[0].advice, advice));
	findings_fini(&found);
	host_info_fini(&host);
	return level;
}

static void a_mark_counts_where_services_get_it(void **state)
{
#define MARKS(...) { .verdict = FOREIGN_MARK, .mark = 7, __VA_ARGS__ }
#define JUMPS(...) { .verdict = FOREIGN_JUMP, .to = BELOW, __VA_ARGS__ }
	const struct foreign_goal ours = to("10.96.0.10:80/tcp"), other = to("10.96.0.10:81/tcp");
	const struct {
		struct foreign_rule rules[2];
		enum doctor_level level;
	} cases[] = {
		{ { MARKS(.goal = ours) }, DOCTOR_PROBLEM },
		{ { MARKS(.chain = BASE) }, DOCTOR_PROBLEM },
		{ { MARKS(.vague = true), MARKS(.goal = ours, .vague = true) }, DOCTOR_PROBLEM },
		{ { JUMPS(.chain = BASE), MARKS(.chain = BELOW, .goal = ours) }, DOCTOR_PROBLEM },
		{ { MARKS(.vague = true) }, DOCTOR_WARNING },
		{ { JUMPS(.vague = true), MARKS(.chain = BELOW) }, DOCTOR_WARNING },
		{ { { .verdict = FOREIGN_MARK, .mark = 8, .goal = ours } }, DOCTOR_WARNING }, /* nothing is known of 7 */
		{ { MARKS(.goal = other) }, NONE },
		{ { JUMPS(.goal = other), MARKS(.chain = BELOW) }, NONE },
		{ { MARKS(.chain = FORWARD) }, NONE },
		{ { MARKS(.states = CT_ESTABLISHED) }, NONE },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (judge(vs_of_mark(AF_INET, 7), cases[i].rules, 2, "-D -f 7") != cases[i].level)
			fail_msg("case %zu", i);
	assert_int_equal(judge(vs_of_mark(AF_INET6, 7), cases[0].rules, 2, ""), NONE);
	assert_int_equal(judge(vs_of_mark(AF_INET6, 7), cases[1].rules, 2, "-f 7 -6"), DOCTOR_PROBLEM);
}

static enum doctor_level judge_port_0(const char *text, const char *advice)
{
	struct vs_key vs = key_of(text);

	vs.port = 0;
	return judge(vs, NULL, 0, advice);
}

static void port_0_counts_at_the_address_of_a_service(void **state)
{
	assert_int_equal(judge_port_0("10.96.0.10:1/tcp", "ipvsadm -D -t 10.96.0.10:0"), DOCTOR_WARNING);
	assert_int_equal(judge_port_0("[2001:db8::10]:1/udp", "ipvsadm -D -u [2001:db8::10]:0"), DOCTOR_WARNING);
	assert_int_equal(judge_port_0("10.96.0.10:1/udp", ""), NONE);
	assert_int_equal(judge_port_0("10.96.0.11:1/tcp", ""), NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_mark_counts_where_services_get_it),
		cmocka_unit_test(port_0_counts_at_the_address_of_a_service),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
