/* Equal checks of several Services. */
#include "test/unit/support/checker.h"

#define SERVICES 50

static uint64_t n_in(const struct bench *b, enum checked_state state)
{
	uint64_t count[CHECKED_STATES];

	checker_count(b->checker, count);
	return count[state];
}

/* The failing Service needs five results, and the others one. */
static void equal_checks_are_sent_once_and_judged_apart(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http");
	struct bench b;

	check.rise = 5;
	begin(&b);
	for (int i = 0; i < SERVICES; i++) {
		CLEANUP(free_p) char *service = xfmt("default/s%d", i);

		checker_put(b.checker, service, &check, &server.at, i == 7);
	}
	checker_wake(b.checker);
	run_until(&b, &server, n_in(&b, CHECKED_UNKNOWN) == 0);
	assert_int_equal(n_in(&b, CHECKED_FAILING), 1);
	run_until(&b, &server, b.changes == 1);
	assert_string_equal(b.service, "default/s7");
	assert_in_range(server.accepted, 5, SERVICES / 2);
	server_close(&server);
	run_until(&b, &server, n_in(&b, CHECKED_FAILING) == SERVICES);
	end(&b);
}

/* Either of the two Services may be the sender. The interval is too long for a second check. */
static void a_shared_check_outlasts_each_service(void **state)
{
	static const char *const services[] = { "default/a", "default/b" };

	for (size_t leaver = 0; leaver < 2; leaver++) {
		struct server server = server_new(OK);
		struct check check = check_of("http");
		struct bench b;

		check.interval_ms = 3600000;
		begin(&b);
		for (size_t i = 0; i < 2; i++)
			checker_put(b.checker, services[i], &check, &server.at, false);
		for (size_t i = 0; i < 2; i++)
			checker_ask(b.checker, services[i], &server.at);
		checker_wake(b.checker);
		for (serve(&server); !server.accepted; serve(&server))
			turn(&b.loop);
		checker_drop(b.checker, services[leaver], &server.at);
		checker_wake(b.checker);
		run_until(&b, &server, b.changes == 1);
		assert_string_equal(b.service, services[!leaver]);
		assert_false(b.failing);
		end(&b);
		server_close(&server);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(equal_checks_are_sent_once_and_judged_apart),
		cmocka_unit_test(a_shared_check_outlasts_each_service),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
