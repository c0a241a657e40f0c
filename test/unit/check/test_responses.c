/* What each kind of check makes of a backend's response. The backend is backend.py, whose path is the argument. */
#include "base/log.h"
#include "check/checker.h"
#include "core/status/view.h"
#include "test/unit/support/loop_client.h"

#include <spawn.h>
#include <sys/wait.h>

static struct {
	uint16_t http, https, udp, dnsmasq, coredns;
} ports;

struct example {
	const char *url, *result;
	const char *statuses, *text, *host_header;
	int64_t timeout_ms; /* 0: longer than the test waits */
};

static void on_changed(void *ctx, const char *service, const struct rs_key *rs, bool failing)
{
}

static void no_log(void *ctx, enum log_level level, const char *line)
{
}

/* Makes one check. */
static void assert_result(const char *scheme, const struct example *e, uint16_t port)
{
	CLEANUP(free_p) char *url = xfmt("%s%s", scheme, e->url), *result = NULL;
	struct view_rs row = { .key = rs_of("127.0.0.1:1") };
	struct view_vs vs = { .service = "default/web", .rs = &row, .n_rs = 1 };
	struct view view = { .arena = arena_new(), .vss = &vs, .n_vss = 1 };
	const struct mono end = mono_after(mono_now(), LIMIT_MS);
	struct check check = { .rise = 1, .fall = 1, .interval_ms = 10, .timeout_ms = e->timeout_ms ? e->timeout_ms : 60000,
			       .statuses = e->statuses, .text = e->text, .host_header = e->host_header };
	struct checker *checker;
	uv_loop_t loop;

	row.key.port = port;
	assert_int_equal(check_parse(url, view.arena, &check), 0);
	assert_int_equal(uv_loop_init(&loop), 0);
	checker = checker_new(&loop, on_changed, NULL);
	checker_put(checker, vs.service, &check, &row.key, false);
	checker_wake(checker);
	do {
		turn(&loop);
		checker_view(checker, &view);
	} while (!*row.check->answer && !mono_reached(end, mono_now()));
	result = xfmt("%s: %s", row.check->state, row.check->answer);
	checker_stop(checker);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	checker_free(checker);
	assert_int_equal(uv_loop_close(&loop), 0);
	arena_free(view.arena);
	if (strcmp(result, e->result) != 0)
		fail_msg("%s: \"%s\", not \"%s\"", url, result, e->result);
}

static void http_and_https_judge_alike(void **state)
{
	static const struct example examples[] = {
		{ "/no-length", .result = "passing: status 200" },
		{ "/status-only", .result = "passing: status 200" },
		{ "/late-body", .result = "passing: status 200" },
		{ "/early-hints", .result = "passing: status 204" },
		{ "/redirect", .result = "passing: status 302" },
		{ "/redirect", "failing: status 302", .statuses = "200-299" },
		{ "/401", .result = "failing: status 401" },
		{ "/401", "passing: status 401", .statuses = "200,401" },
		{ "/401", "failing: status 401", .text = "all is up" },
		{ "/401", "passing: status 401", .statuses = "401", .text = "all is up" },
		{ "/503", "failing: status 503", .text = "all is up" },
		{ "/chunks", "passing: status 200", .text = "all is up" },
		{ "/in-the-head", "failing: status 200 without the text", .text = "all is up" },
		{ "/no-length", "failing: status 200 without the text", .text = "all is up" },
		{ "/at-the-limit", "passing: status 200", .text = "all is up" },
		{ "/past-the-limit", "failing: status 200 without the text", .text = "all is up" },
		{ "/host/127.0.0.1:PORT", .result = "passing: status 200" },
		{ "example.org/host/example.org:PORT", .result = "passing: status 200" },
		{ "example.org/host/example.org", .result = "failing: status 421" },
		{ "/host/example.org", "passing: status 200", .host_header = "example.org" },
		{ "example.net/host/example.org:81", "passing: status 200", .host_header = "example.org:81" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(examples); i++) {
		assert_result("http://", &examples[i], ports.http);
		assert_result("https://", &examples[i], ports.https);
	}
}

static void an_endless_status_line_is_named(void **state)
{
	static const struct example endless = { "/endless", .result = "failing: no end of a header line in 100 kB" };

	assert_result("https://", &endless, ports.https);
}

static void datagrams(void **state)
{
	static const struct example examples[] = {
		{ "dns://example.org", .result = "passing: NOERROR" },
		{ "dns://stray.example.org", .result = "passing: NOERROR" },
		{ "dns://example.net", .result = "failing: REFUSED" },
		{ "dns", .result = "passing: responded" },
		{ "dns://silent.example.org", "failing: no answer within 50ms", .timeout_ms = 50 },
		{ "udp:///ping%0a", .result = "passing: responded" },
		{ "udp:///ping%0a", "passing: responded", .text = "pong" },
		{ "udp:///ping%0a", "failing: a response without the text", .text = "ping" },
		{ "udp:///ping", "failing: no answer within 50ms", .timeout_ms = 50 },
		{ "udp", "passing: no error within 50ms", .timeout_ms = 50 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(examples); i++)
		assert_result("", &examples[i], ports.udp);
}

static void a_silent_upstream_fails_no_name_server(void **state)
{
	static const struct example alive = { "", "passing: responded", .timeout_ms = 5000 };
	static const struct example named = { "://example.org", "failing: no answer within 200ms", .timeout_ms = 200 };

	assert_result("dns", &alive, ports.dnsmasq);
	assert_result("dns", &alive, ports.coredns);
	assert_result("dns", &named, ports.dnsmasq);
	assert_result("dns", &named, ports.coredns);
}

/* A connected socket holds the port, and refuses all other senders. */
static void a_closed_udp_port(void **state)
{
	static const struct example refused = { "", .result = "failing: connection refused" };
	struct sockaddr_in at = { AF_INET, htons(ports.udp), { htonl(INADDR_LOOPBACK) }, { 0 } };
	CLEANUP(close_p) int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	assert_int_equal(connect(fd, (struct sockaddr *)&at, sizeof(at)), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&at, &(socklen_t){ sizeof(at) }), 0);
	assert_result("udp", &refused, ntohs(at.sin_port));
	assert_result("dns", &refused, ntohs(at.sin_port));
}

/* Returns the socket that is its standard input and output; -1: it did not start. */
static int start_backend(char **argv, pid_t *ret_pid)
{
	uint16_t *const each[] = { &ports.http, &ports.https, &ports.udp, &ports.dnsmasq, &ports.coredns };
	posix_spawn_file_actions_t actions;
	char line[64] = "", *at = line;
	int pair[2], error;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return -1;
	(void)posix_spawn_file_actions_init(&actions);
	(void)posix_spawn_file_actions_adddup2(&actions, pair[1], STDIN_FILENO);
	(void)posix_spawn_file_actions_adddup2(&actions, pair[1], STDOUT_FILENO);
	error = posix_spawn(ret_pid, argv[0], &actions, NULL, argv, environ);
	(void)posix_spawn_file_actions_destroy(&actions);
	(void)close(pair[1]);
	for (size_t n = 0; !error && !strchr(line, '\n'); n++)
		error = n == sizeof(line) - 1 || read(pair[0], line + n, 1) != 1;
	for (size_t i = 0; i < ARRAY_SIZE(each); i++)
		*each[i] = (uint16_t)strtoul(at, &at, 10);
	return error ? -1 : pair[0];
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(http_and_https_judge_alike), cmocka_unit_test(datagrams),
					    cmocka_unit_test(a_closed_udp_port),
					    cmocka_unit_test(a_silent_upstream_fails_no_name_server),
					    cmocka_unit_test(an_endless_status_line_is_named) };
	pid_t pid = 0;
	int failed, backend = argc == 2 ? start_backend(argv + 1, &pid) : -1;

	if (backend < 0) {
		(void)fputs("cannot start the backend: give the path of backend.py\n", stderr);
		return 1;
	}
	log_sink(no_log, NULL);
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	(void)close(backend);
	(void)waitpid(pid, NULL, 0);
	return failed;
}
