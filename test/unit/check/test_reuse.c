/* With many http checks, a connection serves two of them. */
#include "test/unit/support/checker.h"

#define SERVICES 50 /* each checked every 40 ms: enough for connections that serve two checks */

static void list_many(struct bench *b, struct server *server, const struct check *check, bool failing)
{
	assert_int_equal(listen(server->fd, 2 * SERVICES), 0);
	begin(b);
	for (int i = 0; i < SERVICES; i++) {
		CLEANUP(free_p) char *service = xfmt("default/s%d", i);
		struct check own = *check;

		own.host_header = service; /* equal checks would be sent once */
		checker_put(b->checker, service, &own, &server->at, failing);
	}
	checker_wake(b->checker);
}

/* Waits until some connections have served a second check. */
static void begin_with_old_connections(struct bench *b, struct server *server, const struct check *check)
{
	list_many(b, server, check, false);
	run_until(b, server, server->asked_again > SERVICES);
	assert_true(server->accepted >= server->asked_again);
	assert_int_equal(b->changes, 0);
}

/* As with a server that ends, but first answers those who are connected. */
static void a_closed_listener_that_old_connections_hide(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http://");
	struct bench b;

	(void)state;
	begin_with_old_connections(&b, &server, &check);
	server_stop_listening(&server);
	run_until(&b, &server, b.changes == SERVICES);
	assert_true(b.failing);
	end(&b);
	server_close_conns(&server);
}

/* As after a firewall has forgotten them. */
static void dead_old_connections_fail_nobody(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http://");
	struct mono until;
	struct bench b;

	(void)state;
	check.fall = 1;
	begin_with_old_connections(&b, &server, &check);
	server.again = NULL;
	until = mono_after(mono_now(), check.timeout_ms + 500);
	run_until(&b, &server, mono_reached(until, mono_now()));
	assert_true(server.asked_again > 2 * SERVICES);
	assert_int_equal(b.changes, 0);
	end(&b);
	server_close(&server);
}

/* The time-out is for the whole check, on the old connection and on the new one. */
static void a_backend_that_hangs_is_noticed_in_time(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http://");
	struct mono began;
	struct bench b;

	(void)state;
	check.fall = 1;
	begin_with_old_connections(&b, &server, &check);
	began = mono_now();
	server.answer = server.again = NULL;
	run_until(&b, &server, b.changes == SERVICES);
	assert_true(b.failing);
	assert_in_range(mono_now().ms - began.ms, check.timeout_ms, 2 * check.timeout_ms - 300);
	end(&b);
	server_close(&server);
}

static void a_backend_returns_by_new_connections(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http://");
	struct bench b;

	(void)state;
	check.rise = 10;
	list_many(&b, &server, &check, true);
	run_until(&b, &server, b.changes);
	assert_int_equal(server.asked_again, 0);
	run_until(&b, &server, server.asked_again);
	end(&b);
	server_close(&server);
}

/* They cost little, so each of their checks shows that the backend accepts connections. */
static void few_checks_always_connect(void **state)
{
	struct server server = server_new(OK);
	struct check check = check_of("http://");
	struct bench b;

	(void)state;
	begin(&b);
	list_one(&b, &check, &server.at, false);
	run_until(&b, &server, server.accepted == 20);
	assert_int_equal(server.asked_again, 0);
	end(&b);
	server_close(&server);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_closed_listener_that_old_connections_hide),
		cmocka_unit_test(dead_old_connections_fail_nobody),
		cmocka_unit_test(a_backend_that_hangs_is_noticed_in_time),
		cmocka_unit_test(a_backend_returns_by_new_connections),
		cmocka_unit_test(few_checks_always_connect),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
