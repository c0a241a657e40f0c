/* Which packets prove that a backend is dead. */
#include "core/model/policy.h"
#include "core/drain/dead_backend.h"

#include "test/unit/support/unit.h"

#define LIMIT_MS 30000

static struct flow flow(enum flow_state state, bool unanswered, uint32_t idle_s)
{
	return (struct flow){ .state = (uint8_t)state, .unanswered = unanswered, .idle_s = idle_s };
}

/* Checks the same flows every 7.5 s for a minute, while `back` packets a second arrive from the
 * backend. Returns when it was found dead; -1: never. */
static int64_t found_dead(const struct flow *flows, size_t n, uint32_t back)
{
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });

	for (int64_t ms = 0; ms <= 60000; ms += 7500) {
		s.packets[0] = (uint32_t)(1 + ms);
		s.packets[1] = (uint32_t)(ms / 1000 * back);
		if (dead_backend_check(&s, flows, n, LIMIT_MS, (struct mono){ ms }))
			return s.dead_at.ms;
	}
	return -1;
}

static void what_proves_it(void **state)
{
	const struct flow stuck = flow(FLOW_ESTABLISHED, true, 12), sent = flow(FLOW_ESTABLISHED, true, 1), idle = flow(FLOW_ESTABLISHED, false, 800),
			  answered = flow(FLOW_ESTABLISHED, false, 2), reset = flow(FLOW_CLOSE, false, 1);
	const struct {
		const char *what;
		struct flow flows[3];
		uint32_t back;
		int64_t dead_ms;
	} cases[] = {
		{ "one waits, the others are idle", { stuck, idle, idle }, 0, LIMIT_MS },
		{ "the kernel tells its client that it cannot be reached", { stuck, idle, idle }, 1, LIMIT_MS },
		{ "its clients leave by a reset, which needs no answer", { stuck, reset, reset }, 0, LIMIT_MS },
		{ "all are idle", { idle, idle, idle }, 0, -1 },
		{ "another one has answers", { stuck, answered, idle }, 0, -1 },
		{ "what was sent a moment ago may still be answered", { sent, idle, idle }, 0, -1 },
		{ "an upload without a pause beside a client that is cut off", { stuck, sent, idle }, 50, -1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		int64_t dead_ms = found_dead(cases[i].flows, 3, cases[i].back);

		if (dead_ms != cases[i].dead_ms)
			fail_msg("%s: dead at %lld", cases[i].what, (long long)dead_ms);
	}
}

/* When ARP gives up, each 3 s, the kernel sends an error for each packet that has waited. */
static void a_burst_of_errors_is_no_answer(void **state)
{
	const struct flow stuck = flow(FLOW_ESTABLISHED, true, 2);
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });

	for (int64_t ms = 0; ms <= 4000; ms += 1000) {
		s.packets[1] += ms % 3000 ? 0 : 6;
		assert_int_equal(dead_backend_check(&s, &stuck, 1, 4000, (struct mono){ ms }), ms == 4000);
	}
}

static void an_answer_begins_it_anew(void **state)
{
	const struct flow stuck = flow(FLOW_ESTABLISHED, true, 12), answered = flow(FLOW_ESTABLISHED, false, 1);
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });

	assert_false(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 0 }));
	assert_false(dead_backend_check(&s, &answered, 1, LIMIT_MS, (struct mono){ 29000 }));
	assert_false(mono_set(s.since));
	assert_false(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 31000 }));
	assert_false(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 60000 }));
	assert_true(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 61000 }));
	assert_true(dead_backend_check(&s, &answered, 1, LIMIT_MS, (struct mono){ 62000 })); /* dead_at is cleared: the delete may have failed */
	assert_false(mono_set(s.dead_at));
}

/* Two looks find the only client waiting. Did the backend answer between them? */
static void a_silence_that_nobody_watched(void **state)
{
	static const struct {
		uint32_t back;
		int64_t least_ms;
		bool dead;
	} cases[] = { { 20, 0, false }, { 0, 0, true }, { 20, 60000, true } };
	const struct flow stuck = flow(FLOW_ESTABLISHED, true, 2);

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct dead_backend s = dead_backend_begin((struct mono){ 0 });

		assert_false(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 0 }));
		s.packets[1] = cases[i].back;
		dead_backend_resume(&s, LIMIT_MS, cases[i].least_ms, (struct mono){ 60000 });
		assert_int_equal(dead_backend_check(&s, &stuck, 1, LIMIT_MS, (struct mono){ 60000 }), cases[i].dead);
	}
}

/* Each look makes the kernel walk its connections. */
static void a_short_limit_does_not_cost_more(void **state)
{
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });

	s.packets[0] = 5;
	s.looked_at = (struct mono){ 0 };
	assert_false(dead_backend_due(&s, 2000, 0, false, (struct mono){ 999 }));
	assert_true(dead_backend_due(&s, 2000, 0, false, (struct mono){ 1000 }));
}

static void looks_are_few(void **state)
{
	const struct flow answered = flow(FLOW_ESTABLISHED, false, 1);
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });

	assert_false(dead_backend_due(&s, LIMIT_MS, 0, false, (struct mono){ 0 })); /* no client has sent anything */
	s.packets[0] = 5;
	assert_true(dead_backend_due(&s, LIMIT_MS, 0, false, (struct mono){ 0 }));
	assert_false(dead_backend_due(&s, LIMIT_NONE, 0, false, (struct mono){ 0 }));
	assert_false(dead_backend_check(&s, &answered, 1, LIMIT_MS, (struct mono){ 0 }));
	assert_false(dead_backend_due(&s, LIMIT_MS, 0, false, (struct mono){ 60000 })); /* no client has sent anything since */
	s.packets[0]++;
	assert_false(dead_backend_due(&s, LIMIT_MS, 0, false, (struct mono){ 7000 }));
	assert_true(dead_backend_due(&s, LIMIT_MS, 0, false, (struct mono){ 7500 }));
	assert_false(dead_backend_due(&s, LIMIT_MS, 20000, false, (struct mono){ 7500 })); /* lists are too expensive now */
}

/* Runs for two minutes. flows[0] and flows[1] are idle, and are chosen in each round: their keepalives are sent if `sent`, and
 * then they look like this. Returns when the backend was found dead; -1: never. */
static int64_t tested_dead(const struct flow flows[3], bool sent, uint32_t back)
{
	const struct flow idle[2] = { { .state = FLOW_ESTABLISHED, .idle_s = 9, .port = 1 },
				      { .state = FLOW_ESTABLISHED, .idle_s = 9, .port = 2 } };
	struct dead_backend s = dead_backend_begin((struct mono){ 0 });
	size_t chosen[KEEPALIVES_MAX];

	for (struct mono now = { 1000 }; now.ms <= 120000; now.ms += 1000) {
		s.packets[1] += back;
		if (!dead_backend_due(&s, LIMIT_MS, 1000, true, now))
			continue;
		if (dead_backend_check(&s, flows, 3, LIMIT_MS, now))
			return now.ms;
		if (!mono_reached(s.keepalives.next, now))
			continue;
		assert_int_equal(keepalives_choose(&s.keepalives, idle, 2, LIMIT_MS, now, chosen), 2);
		for (size_t i = 0; i < 2 && sent; i++)
			keepalives_sent(&s.keepalives, &idle[i]);
	}
	return -1;
}

static void what_keepalives_prove(void **state)
{
#define FLOW(number, ...) { .state = FLOW_ESTABLISHED, .port = (number), __VA_ARGS__ }
#define SILENT(number) FLOW(number, .server_quiet = true)
#define INVALID(number) FLOW(number, .server_quiet = true, .client_quiet = true)
	static const struct {
		const char *what;
		struct flow flows[3];
		bool sent;
		uint32_t back;
		int64_t dead_ms;
	} cases[] = {
		{ "no answer", { SILENT(1), SILENT(2), FLOW(3, .idle_s = 800) }, true, 0, LIMIT_MS + 2000 },
		{ "only prompts and ICMP errors come back", { SILENT(1), SILENT(2) }, true, 4, LIMIT_MS + 2000 },
		{ "another client sends keepalives in vain", { SILENT(1), SILENT(2), SILENT(3) }, true, 0, LIMIT_MS + 2000 },
		{ "one of them is answered", { SILENT(1), FLOW(2, .idle_s = 800) }, true, 0, -1 },
		{ "another client gets answers", { SILENT(1), SILENT(2), FLOW(3, .idle_s = 1) }, true, 0, -1 },
		{ "another client uploads", { SILENT(1), SILENT(2), FLOW(3, .unanswered = true) }, true, 100, -1 },
		{ "none was sent", { SILENT(1), SILENT(2) }, false, 0, -1 },
		{ "conntrack finds their numbers wrong", { INVALID(1), INVALID(2) }, true, 0, -1 },
		{ "conntrack has lost track", { FLOW(1, .server_quiet = true, .picked_up = true, .idle_s = 800) }, true, 0, -1 },
		{ "conntrack shows nothing", { { .state = FLOW_CLOSE } }, true, 0, -1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const int64_t dead_ms = tested_dead(cases[i].flows, cases[i].sent, cases[i].back);

		if (dead_ms != cases[i].dead_ms)
			fail_msg("%s: dead at %lld ms", cases[i].what, (long long)dead_ms);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_silence_that_nobody_watched),
		cmocka_unit_test(what_proves_it), cmocka_unit_test(what_keepalives_prove),
		cmocka_unit_test(an_answer_begins_it_anew),
		cmocka_unit_test(a_short_limit_does_not_cost_more), cmocka_unit_test(looks_are_few),
		cmocka_unit_test(a_burst_of_errors_is_no_answer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
