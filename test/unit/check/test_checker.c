/* The verdicts of the checker, and how it shows them. */
#include "core/status/trace.h"
#include "test/unit/support/checker.h"

#include <sys/resource.h>

static void a_listener_that_closes_and_opens(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK), .sin_port = htons(server.at.port) };
	uint64_t count[CHECKED_STATES];
	struct bench b;
	int yes = 1;

	(void)state;
	begin(&b);
	list_one(&b, &check, &server.at, false);
	assert_string_equal(seen(&b, &server.at)->state, "unknown");
	run_until(&b, &server, strcmp(seen(&b, &server.at)->state, "passing") == 0);
	assert_int_equal(b.changes, 0);
	server_close(&server);
	run_until(&b, &server, b.changes == 1);
	assert_true(b.failing);
	assert_string_equal(b.service, "default/web");
	assert_string_equal(seen(&b, &server.at)->state, "failing");
	assert_string_equal(seen(&b, &server.at)->answer, "connection refused");
	checker_count(b.checker, count);
	assert_int_equal(count[CHECKED_FAILING], 1);
	server.fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	(void)setsockopt(server.fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	assert_int_equal(bind(server.fd, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(server.fd, 10), 0);
	run_until(&b, &server, b.changes == 2);
	assert_false(b.failing);
	end(&b);
	server_close(&server);
}

/* The interval is too long for a second check, and rise and fall would need one. */
static void the_first_answer_decides_if_asked_for(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	struct bench b;

	check.interval_ms = 3600000;
	check.rise = check.fall = 100;
	begin(&b);
	for (unsigned round = 1; round <= 2; round++) {
		checker_put(b.checker, "default/web", &check, &server.at, false);
		checker_ask(b.checker, "default/web", &server.at);
		checker_wake(b.checker);
		run_until(&b, &server, b.changes == round);
		assert_int_equal(b.failing, round == 2);
		if (round == 1)
			server_close(&server);
	}
	end(&b);
}

static void assert_way_says(const struct bench *b, const struct rs_key *rs, const char *says)
{
	const struct wanted_rs backends[] = { { .key = *rs, .weight = 1 } };
	const struct wanted_vs wanted = { .port_name = "", .rs = backends, .n_rs = 1 };
	struct seen_addr addr = { .bound = true };
	struct seen_vs vs = { .present = true, .served = true, .addr = &addr };
	struct weight_overrides overrides = { 0 };
	struct trace_query ask = { .vs = &vs, .wanted = &wanted, .service = "default/web", .overrides = &overrides };
	struct trace trace;
	struct arena *arena = arena_new();
	char at[RS_TEXT];
	CLEANUP(free_p) char *text = xfmt(": %s; stays in service", says);

	assert_int_equal(vs_parse("10.96.0.10:80/tcp", &vs.key), 0);
	assert_true(verdicts_set_check(&overrides.verdicts, "default/web", rs, VERDICT_FAILS, MONO_NEVER));
	trace_find(&ask, arena, &trace);
	checker_view_trace(b->checker, &trace, arena);
	assert_int_equal(trace.end, TRACE_UNANSWERED);
	assert_string_equal(trace.steps[trace.n_steps - 1].at, "health checks");
	assert_non_null(strstr(trace.steps[trace.n_steps - 1].text, rs_format(rs, at)));
	assert_non_null(strstr(trace.steps[trace.n_steps - 1].text, text));
	weight_overrides_fini(&overrides);
	arena_free(arena);
}

/* `sluice why` */
static void a_way_has_the_last_answers(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	struct bench b;

	(void)state;
	server_close(&server);
	begin(&b);
	list_one(&b, &check, &server.at, true);
	assert_way_says(&b, &server.at, "has passed no health check since sluice started");
	run_until(&b, &server, *seen(&b, &server.at)->answer);
	assert_way_says(&b, &server.at, "connection refused");
	end(&b);
}

static void one_failed_check_is_a_warning(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	struct view_rs row = { .key = server.at };
	struct view_vs vs = { .service = "default/web", .rs = &row, .n_rs = 1 };
	struct trace trace = { .service = "default/web", .remote = &row.key, .n_remote = 1 };
	struct view view = { .arena = arena_new(), .vss = &vs, .n_vss = 1 };
	struct bench b;

	(void)state;
	check.fall = 100;
	server_close(&server);
	begin(&b);
	list_one(&b, &check, &server.at, false);
	checker_view(b.checker, &view);
	checker_view_trace(b.checker, &trace, view.arena);
	assert_null(view.warning);
	run_until(&b, &server, *seen(&b, &server.at)->answer);
	checker_view(b.checker, &view);
	assert_non_null(view.warning);
	assert_non_null(strstr(view.warning, "failed its last health check"));
	checker_view_trace(b.checker, &trace, view.arena);
	assert_int_equal(trace.n_steps, 1);
	assert_string_equal(trace.steps[0].at, "warning");
	arena_free(view.arena);
	end(&b);
}

static void statuses_of_http(void **state)
{
	static const struct {
		const char *answer, *says;
		bool passes;
	} cases[] = {
		{ "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nfine", "status 200", true },
		{ "HTTP/1.1 204 No Content\r\n\r\n", "status 204", true },
		{ "HTTP/1.0 302 Found\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n", "status 302", true },
		{ "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n", "status 404", false },
		{ "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n", "status 503", false },
		{ "220 mail.example.org ESMTP\r\n", "the answer is not HTTP/1", false },
	};
	struct check check = check_of("http://www.example.org/healthz");

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct server server = server_new(cases[i].answer);
		struct bench b;

		begin(&b);
		list_one(&b, &check, &server.at, cases[i].passes); /* begins with the other state */
		run_until(&b, &server, b.changes == 1);
		assert_int_equal(b.failing, !cases[i].passes);
		assert_string_equal(seen(&b, &server.at)->answer, cases[i].says);
		end(&b);
		server_close(&server);
	}
}

/* Accepting is enough for tcp, but not for http. */
static void silence_is_a_failure(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("http://:1/");
	struct bench b;

	(void)state;
	check.port = server.at.port;
	check.timeout_ms = 50;
	begin(&b);
	list_one(&b, &check, &server.at, false);
	run_until(&b, &server, b.changes == 1);
	assert_string_equal(seen(&b, &server.at)->answer, "no answer within 50ms");
	end(&b);
	server_close(&server);
}

/* NULL: none. Borrowed until the next call. */
static const struct problem *problem(const struct bench *b)
{
	static struct problems problems;
	const struct problem_check check = problems_check(&problems, "checks", mono_now());

	checker_problems(b->checker, &check);
	problems_commit(&check);
	return problems.open;
}

static rlim_t lowest_free(void)
{
	int fd = dup(0);

	assert_true(fd >= 0);
	(void)close(fd);
	return (rlim_t)fd;
}

/* Without a descriptor no check can begin, which is no backend's fault. */
static void a_check_that_cannot_run_fails_nobody(void **state)
{
	static const char *const kinds[] = { "tcp", "http://" };
	struct server server = server_new("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
	struct rlimit was, none;

	(void)state;
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &was), 0);
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		struct check check = check_of(kinds[i]);
		struct mono until;
		struct bench b;

		begin(&b);
		none = (struct rlimit){ lowest_free(), was.rlim_max };
		assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
		list_one(&b, &check, &server.at, false);
		run_until(&b, &server, strstr(seen(&b, &server.at)->answer, "cannot check: "));
		until = mono_after(mono_now(), 300);
		run_until(&b, &server, mono_reached(until, mono_now()));
		assert_int_equal(setrlimit(RLIMIT_NOFILE, &was), 0);
		assert_string_equal(seen(&b, &server.at)->state, "unknown");
		assert_non_null(problem(&b));
		assert_string_equal(problem(&b)->object, "default/web");
		assert_non_null(strstr(problem(&b)->text, "cannot check 1 backend: Too many open files; "));
		run_until(&b, &server, strcmp(seen(&b, &server.at)->state, "passing") == 0);
		assert_null(problem(&b));
		assert_int_equal(b.changes, 0);
		end(&b);
	}
	server_close(&server);
}

/* An answer that comes in parts, after the backend has said something else for a while. */
static void an_answer_in_parts(void **state)
{
	struct server server = server_new("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n");
	struct check check = check_of("http://");
	struct bench b;

	(void)state;
	begin(&b);
	list_one(&b, &check, &server.at, true);
	for (int i = 0; i < 2; i++) {
		unsigned accepted = server.accepted;
		struct mono until;

		run_until(&b, &server, server.accepted > accepted && server.n && server.conns[server.n - 1].asked);
		until = mono_after(mono_now(), 100);
		run_until(&b, &server, mono_reached(until, mono_now()));
		assert_true(send(server.conns[server.n - 1].fd, "\r\nHTTP/1.1 20", 13, MSG_NOSIGNAL) == 13);
		until = mono_after(mono_now(), 50);
		run_until(&b, &server, mono_reached(until, mono_now()));
		assert_true(b.failing || !b.changes);
		assert_true(send(server.conns[server.n - 1].fd, "0 OK\r\n", 6, MSG_NOSIGNAL) == 6);
	}
	run_until(&b, &server, b.changes == 1);
	assert_string_equal(seen(&b, &server.at)->answer, "status 200");
	end(&b);
	server_close(&server);
}

/* Servers that have read less than the whole request reset the connection after their answer. Who refuses clients after accepting them does it at once. */
static void a_backend_that_resets(void **state)
{
	static const struct {
		const char *kind, *says;
		bool answers;
	} cases[] = { { "http://", "status 200", true }, { "http://", "Connection reset by peer", false }, { "tcp", "connected", false } };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct server server = server_new(NULL);
		struct check check = check_of(cases[i].kind);
		const struct linger linger = { 1, 0 };
		struct bench b;
		bool passes = strcmp(cases[i].says, "Connection reset by peer") != 0;
		struct mono end_at = mono_after(mono_now(), LIMIT_MS);

		begin(&b);
		list_one(&b, &check, &server.at, passes);
		while (!b.changes) {
			int fd = accept4(server.fd, NULL, NULL, SOCK_CLOEXEC);
			char byte;

			if (fd >= 0) {
				while (cases[i].answers && recv(fd, &byte, 1, MSG_DONTWAIT) != 1)
					turn(&b.loop);
				if (cases[i].answers)
					(void)send(fd, "HTTP/1.1 200 OK\r\n\r\n", 19, MSG_NOSIGNAL);
				(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
				(void)close(fd);
			}
			turn(&b.loop);
			assert_false(mono_reached(end_at, mono_now()));
		}
		assert_int_equal(b.failing, !passes);
		assert_string_equal(seen(&b, &server.at)->answer, cases[i].says);
		end(&b);
		server_close(&server);
	}
}

/* A failing backend that leaves its Service, or whose Service drops the annotation, is forgotten. */
static void what_is_not_listed_is_not_checked(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	struct bench b;

	(void)state;
	begin(&b);
	list_one(&b, &check, &server.at, true);
	assert_string_equal(seen(&b, &server.at)->state, "failing");
	list_one(&b, &check, &server.at, true);
	assert_int_equal(b.changes, 0);
	list_one(&b, NULL, &server.at, false);
	assert_int_equal(b.changes, 1);
	assert_false(b.failing);
	assert_null(seen(&b, &server.at));
	end(&b);
	assert_int_equal(server.accepted, 0);
	server_close(&server);
}

/* More backends than may be checked at once: each gets its turn. */
static void more_backends_than_open_checks(void **state)
{
	enum { N = 3 * CHECKS_OPEN_MAX / 2 };
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	uint64_t count[CHECKED_STATES];
	struct bench b;

	(void)state;
	check.interval_ms = 200;
	assert_int_equal(listen(server.fd, 2 * CHECKS_OPEN_MAX), 0); /* with a short queue, the kernel would drop some of them */
	begin(&b);
	for (int i = 0; i < N; i++) {
		CLEANUP(free_p) char *service = xfmt("default/s%d", i);

		check.host_header = service; /* equal checks would be sent once */
		checker_put(b.checker, service, &check, &server.at, false);
	}
	checker_wake(b.checker);
	run_until(&b, &server, (checker_count(b.checker, count), count[CHECKED_PASSING] == N));
	assert_int_equal(b.changes, 0);
	end(&b);
	server_close(&server);
}

static void hurried_checks_come_once_a_second_and_count_as_usual(void **state)
{
	struct server server = server_new(NULL);
	struct check check = check_of("tcp");
	const struct mono began = mono_now();
	struct bench b;

	check.interval_ms = 3600000;
	check.rise = 3;
	begin(&b);
	checker_hurry(b.checker, "default/web", &server.at, mono_now()); /* an unknown one is fine */
	list_one(&b, &check, &server.at, true);
	while (!b.changes) {
		checker_hurry(b.checker, "default/web", &server.at, mono_now());
		checker_wake(b.checker);
		serve(&server);
		turn(&b.loop);
		assert_true(mono_now().ms - began.ms < LIMIT_MS);
	}
	assert_false(b.failing);
	assert_true(mono_now().ms - began.ms >= 1900);
	end(&b);
	server_close(&server);
}

static void a_failed_first_check_is_repeated_soon(void **state)
{
	struct server server = server_new("HTTP/1.1 503 No\r\n\r\n");
	struct check check = check_of("http");
	struct bench b;

	check.interval_ms = 3600000;
	begin(&b);
	checker_put(b.checker, "default/web", &check, &server.at, false);
	checker_await(b.checker, "default/web", &server.at);
	checker_wake(b.checker);
	run_until(&b, &server, server.accepted == 2);
	assert_int_equal(b.changes, 1);
	assert_true(b.failing);
	end(&b);
	server_close(&server);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_listener_that_closes_and_opens),
		cmocka_unit_test(the_first_answer_decides_if_asked_for),
		cmocka_unit_test(a_way_has_the_last_answers),
		cmocka_unit_test(one_failed_check_is_a_warning),
		cmocka_unit_test(statuses_of_http),
		cmocka_unit_test(silence_is_a_failure),
		cmocka_unit_test(a_check_that_cannot_run_fails_nobody),
		cmocka_unit_test(an_answer_in_parts),
		cmocka_unit_test(a_backend_that_resets),
		cmocka_unit_test(what_is_not_listed_is_not_checked),
		cmocka_unit_test(more_backends_than_open_checks),
		cmocka_unit_test(hurried_checks_come_once_a_second_and_count_as_usual),
		cmocka_unit_test(a_failed_first_check_is_repeated_soon),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
