/* Probes of a real server. One through the connection that the check before left open may pass, but only a new connection may
 * fail. */
#include "check/probe.h"
#include "test/unit/support/server.h"

#include <poll.h>

#define OK "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

struct ended {
	bool yes;
	enum probe_end how;
	char answer[64];
};

static void on_ended(void *ctx, enum probe_end how, const char *answer)
{
	struct ended *ended = ctx;

	assert_false(ended->yes);
	*ended = (struct ended){ .yes = true, .how = how };
	(void)snprintf(ended->answer, sizeof(ended->answer), "%s", answer);
}

static struct plain_probes *probes_new(void)
{
	struct plain_probes *probes;
	struct err err;

	assert_int_equal(plain_probes_new(1000, &probes, &err), 0);
	return probes;
}

static const struct check check = { .kind = CHECK_HTTP, .host = "", .path = "/" };

/* One check, from its beginning to its end. silent_ms: after that the checker has no patience with an old connection. */
static struct ended ask(struct plain_probes *probes, struct server *server, struct plain_probe **keep, int64_t silent_ms)
{
	struct mono silent = mono_after(mono_now(), silent_ms), end = mono_after(mono_now(), LIMIT_MS);
	struct ended ended = { 0 };
	struct err err;
	struct plain_probe *probe = plain_probe_new(probes, &check, &server->at, keep, on_ended, &ended, &err);

	assert_non_null(probe);
	while (!ended.yes) {
		serve(server);
		plain_probes_read(probes);
		(void)usleep(100);
		if (silent_ms && mono_reached(silent, mono_now())) {
			silent_ms = 0;
			plain_probe_renew(probe);
		}
		assert_false(mono_reached(end, mono_now()));
	}
	assert_int_equal(plain_probes_open(probes), 0);
	return ended;
}

static void assert_passed(const struct ended *ended)
{
	if (ended->how != PROBE_PASSED)
		fail_msg("%s", ended->answer);
	assert_string_equal(ended->answer, "status 200");
}

static void every_second_check_connects(void **state)
{
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();
	struct plain_probe *kept = NULL;

	(void)state;
	for (unsigned i = 0; i < 10; i++) {
		struct ended ended = ask(probes, &server, &kept, 0);

		assert_passed(&ended);
		assert_int_equal(server.accepted, i / 2 + 1);
		assert_int_equal(server.asked_again, (i + 1) / 2);
		assert_int_equal(kept != NULL, i % 2 == 0);
	}
	plain_probes_free(probes);
	server_close(&server);
}

/* What a server may do instead of answering a second request. */
enum second { CLOSES, RESETS, IS_SILENT, SAYS_503, SAYS_NONSENSE, CLOSES_WHEN_ASKED, SECONDS };

static void only_new_connections_fail(void **state)
{
	static const char *const again[SECONDS] = { [SAYS_503] = "HTTP/1.1 503 Service Unavailable\r\n\r\n", [SAYS_NONSENSE] = "hello\r\n" };
	const struct linger linger = { 1, 0 };

	(void)state;
	for (enum second second = 0; second < SECONDS; second++) {
		struct server server = server_new(OK);
		struct plain_probes *probes = probes_new();
		struct plain_probe *kept = NULL;
		struct ended ended = ask(probes, &server, &kept, 0);

		assert_passed(&ended);
		assert_non_null(kept);
		server.again = again[second];
		if (second == RESETS)
			(void)setsockopt(server.conns[0].fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
		if (second == CLOSES || second == RESETS)
			server_close_conns(&server);
		if (second == CLOSES_WHEN_ASKED)
			(void)shutdown(server.conns[0].fd, SHUT_WR);
		ended = ask(probes, &server, &kept, 50);
		assert_passed(&ended);
		assert_int_equal(server.accepted, 2);
		assert_null(kept);
		plain_probes_free(probes);
		server_close(&server);
	}
}

/* A backend that closes the connection between two checks does not have to wait until we close it, too. */
static void a_closed_connection_does_not_wait(void **state)
{
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();
	struct plain_probe *kept = NULL;
	struct ended ended = ask(probes, &server, &kept, 0);
	struct mono end = mono_after(mono_now(), LIMIT_MS);

	(void)state;
	assert_passed(&ended);
	server_close_conns(&server);
	while (kept) {
		plain_probes_read(probes);
		assert_false(mono_reached(end, mono_now()));
	}
	plain_probes_free(probes);
	server_close(&server);
}

static void a_dead_backend_fails_at_once(void **state)
{
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();
	struct plain_probe *kept = NULL;
	struct ended ended = ask(probes, &server, &kept, 0);

	(void)state;
	assert_passed(&ended);
	server_close(&server);
	ended = ask(probes, &server, &kept, 0);
	assert_int_equal(ended.how, PROBE_REFUSED);
	assert_string_equal(ended.answer, "connection refused");
	plain_probes_free(probes);
}

/* Not kept: what the server wants to close, and what has more to read. */
static void answers_that_end_the_connection(void **state)
{
	static const char *const answers[] = {
		"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok",
		"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok",
		"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok",
		"HTTP/1.1 200 OK\r\n\r\nok",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(answers); i++) {
		struct server server = server_new(answers[i]);
		struct plain_probes *probes = probes_new();
		struct plain_probe *kept = NULL;
		struct ended ended = ask(probes, &server, &kept, 0);

		assert_passed(&ended);
		assert_null(kept);
		plain_probes_free(probes);
		server_close(&server);
	}
}

/* Connections between two checks take only a part of the spare descriptors. */
static void descriptors_are_left(void **state)
{
	enum { FILES = 40, CHECKS = 30 };
	struct server server = server_new(OK);
	struct plain_probe *kept[CHECKS] = { NULL };
	struct plain_probes *probes;
	unsigned n = 0;

	(void)state;
	assert_int_equal(plain_probes_new(FILES, &probes, NULL), 0);
	for (int i = 0; i < CHECKS; i++) {
		struct ended ended = ask(probes, &server, &kept[i], 0);

		assert_passed(&ended);
		n += kept[i] != NULL;
	}
	assert_int_equal(n, FILES / 2);
	for (int i = 0; i < CHECKS; i++)
		plain_probe_drop(kept[i]);
	plain_probes_free(probes);
	server_close(&server);
}

/* The kernel completes the handshake of a probe that stays open for 200 ms, so one that was held up proves nothing. Probes of
 * both kinds take turns on one socket. */
static void the_server_does_not_see_a_tcp_probe(void **state)
{
	static const struct check tcp = { .kind = CHECK_TCP, .host = "", .path = "" };
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();

	for (unsigned quick = 0; quick < 20;) {
		const struct mono held_up = mono_after(mono_now(), 100);
		const unsigned before = server.accepted;
		struct ended ended = { 0 };

		assert_non_null(plain_probe_new(probes, &tcp, &server.at, NULL, on_ended, &ended, NULL));
		while (!ended.yes)
			plain_probes_read(probes);
		assert_int_equal(ended.how, PROBE_PASSED);
		serve(&server);
		if (mono_reached(held_up, mono_now()))
			continue;
		assert_int_equal(server.accepted, before);
		if (++quick % 2)
			continue;
		ended = ask(probes, &server, NULL, 0);
		assert_passed(&ended);
	}
	plain_probes_free(probes);
	server_close(&server);
}

/* The kernel responds to a SYN for a server that hangs, but only until clients have filled its queue. */
static void a_full_queue_gets_no_pass(void **state)
{
	static const struct check tcp = { .kind = CHECK_TCP, .host = "", .path = "" };
	struct server server = server_new(NULL);
	struct sockaddr_in at = { AF_INET, htons(server.at.port), { htonl(INADDR_LOOPBACK) }, { 0 } };
	CLEANUP(close_p) int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct plain_probes *probes = probes_new();
	struct ended ended = { 0 };
	struct plain_probe *probe;

	assert_int_equal(listen(server.fd, 0), 0);
	assert_int_equal(connect(client, (struct sockaddr *)&at, sizeof(at)), 0);
	assert_int_equal(poll(&(struct pollfd){ .fd = server.fd, .events = POLLIN }, 1, LIMIT_MS), 1);
	probe = plain_probe_new(probes, &tcp, &server.at, NULL, on_ended, &ended, NULL);
	assert_non_null(probe);
	(void)usleep(50000);
	plain_probes_read(probes);
	assert_false(ended.yes);
	plain_probe_cancel(probe);
	plain_probes_free(probes);
	server_close(&server);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_second_check_connects),	     cmocka_unit_test(only_new_connections_fail),
		cmocka_unit_test(a_closed_connection_does_not_wait), cmocka_unit_test(a_dead_backend_fails_at_once),
		cmocka_unit_test(answers_that_end_the_connection),   cmocka_unit_test(descriptors_are_left),
		cmocka_unit_test(the_server_does_not_see_a_tcp_probe), cmocka_unit_test(a_full_queue_gets_no_pass),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
