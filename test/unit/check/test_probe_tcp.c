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

/* One check, from its beginning to its end. */
static struct ended ask(struct plain_probes *probes, struct server *server)
{
	struct mono end = mono_after(mono_now(), LIMIT_MS);
	struct ended ended = { 0 };
	struct err err;
	struct plain_probe *probe = plain_probe_new(probes, &check, &server->at, on_ended, &ended, &err);

	assert_non_null(probe);
	while (!ended.yes) {
		serve(server);
		plain_probes_read(probes);
		(void)usleep(100);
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

static void each_check_connects(void **state)
{
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();

	for (unsigned i = 0; i < 10; i++) {
		struct ended ended = ask(probes, &server);

		assert_passed(&ended);
		assert_int_equal(server.accepted, i + 1);
	}
	plain_probes_free(probes);
	server_close(&server);
}

static void a_dead_backend_fails_at_once(void **state)
{
	struct server server = server_new(OK);
	struct plain_probes *probes = probes_new();
	struct ended ended = ask(probes, &server);

	(void)state;
	assert_passed(&ended);
	server_close(&server);
	ended = ask(probes, &server);
	assert_int_equal(ended.how, PROBE_REFUSED);
	assert_string_equal(ended.answer, "connection refused");
	plain_probes_free(probes);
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

		assert_non_null(plain_probe_new(probes, &tcp, &server.at, on_ended, &ended, NULL));
		while (!ended.yes)
			plain_probes_read(probes);
		assert_int_equal(ended.how, PROBE_PASSED);
		serve(&server);
		if (mono_reached(held_up, mono_now()))
			continue;
		assert_int_equal(server.accepted, before);
		if (++quick % 2)
			continue;
		ended = ask(probes, &server);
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
	probe = plain_probe_new(probes, &tcp, &server.at, on_ended, &ended, NULL);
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
		cmocka_unit_test(each_check_connects), cmocka_unit_test(a_dead_backend_fails_at_once),
		cmocka_unit_test(the_server_does_not_see_a_tcp_probe), cmocka_unit_test(a_full_queue_gets_no_pass),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
