/* Health check ports with real HTTP clients on loopback, IPv4 and IPv6, well-behaved and hostile. */
#include "test/unit/support/hostile.h"
#include "test/unit/support/descriptors.h"
#include "test/unit/support/loop_client.h"

#include "base/log.h"
#include "http/probe_thread.h"
#include "serve/service_health.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/resource.h>

struct world {
	uv_loop_t loop;
	struct probe_thread *thread;
	struct service_health *checks;
	struct health_check list[4];
	size_t n;
	struct ips addresses; /* none: all */
	bool sick;
	uint16_t port; /* free at the start */
	unsigned reports;
	char report[512];
};
union addr {
	struct sockaddr sa;
	struct sockaddr_in in;
	struct sockaddr_in6 in6;
};

static void on_line(void *ctx, enum log_level level, const char *line)
{
	struct world *w = ctx;

	w->reports++;
	(void)snprintf(w->report, sizeof(w->report), "%s", line);
}

static void set(struct world *w)
{
	static struct ip all[] = { { .family = AF_INET }, { .family = AF_INET6 } };
	static const struct ips everywhere = { { all, ARRAY_SIZE(all), 0 } };
	const struct health_state state = { { w->list, w->n, 0 }, w->addresses.list.n ? &w->addresses : &everywhere, !w->sick };

	service_health_set(w->checks, &state);
}

static void on_port(struct world *w, const char *service, uint16_t port, size_t ipv4, size_t ipv6)
{
	w->list[w->n++] = (struct health_check){ .service = service, .port = port, .ready = { ipv4, ipv6 } };
}

/* IPv4 127.0.0.last, or ::1. */
static socklen_t address(int family, int last, uint16_t port, union addr *ret)
{
	memset(ret, 0, sizeof(*ret));
	ret->sa.sa_family = (sa_family_t)family;
	if (family == AF_INET) {
		ret->in.sin_port = htons(port);
		ret->in.sin_addr.s_addr = htonl(INADDR_LOOPBACK - 1 + (uint32_t)last);
		return sizeof(ret->in);
	}
	ret->in6.sin6_port = htons(port);
	ret->in6.sin6_addr = in6addr_loopback;
	return sizeof(ret->in6);
}

static int setup(void **state)
{
	struct world *w = xzalloc(sizeof(*w));

	w->port = reserve_port();
	log_sink(on_line, w);
	assert_int_equal(uv_loop_init(&w->loop), 0);
	assert_int_equal(probe_thread_start(&w->loop, *state ? HUNG_MS : PROBE_HUNG_MS, &w->thread, NULL), 0);
	assert_int_equal(service_health_new(&w->loop, w->thread, &w->checks, NULL), 0);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	service_health_free(w->checks);
	probe_thread_stop(w->thread);
	log_sink(NULL, NULL);
	(void)uv_run(&w->loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&w->loop), 0);
	free(w->addresses.list.v);
	free(w);
	return 0;
}

/* -1: refused, or this machine does not have the family. */
static int client(int family, int last, uint16_t port)
{
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	union addr at;
	socklen_t size = address(family, last, port, &at);

	if (fd < 0 || connect(fd, &at.sa, size) < 0) {
		if (fd >= 0)
			(void)close(fd);
		return -1;
	}
	assert_int_equal(fcntl(fd, F_SETFL, O_NONBLOCK), 0);
	return fd;
}

static void ask(struct world *w, int family, uint16_t port, const char *request, struct text *ret)
{
	int fd = client(family, 1, port);

	assert_true(fd >= 0);
	send_all(&w->loop, fd, request);
	read_all(&w->loop, fd, ret);
	(void)close(fd);
}

static bool has(const struct text *answer, const char *part)
{
	return strstr(text_str(answer), part) != NULL;
}

static void expect(struct world *w, int family, uint16_t port, const char *request, const char *status)
{
	struct text answer = { 0 };

	ask(w, family, port, request, &answer);
	if (strncmp(text_str(&answer), "HTTP/1.1 ", 9) != 0 || strncmp(text_str(&answer) + 9, status, 3) != 0)
		fail_msg("%.60s: %.200s", request, text_str(&answer));
	text_fini(&answer);
}

/* ---- tests ---- */

static void the_answer_is_that_of_kube_proxy(void **state)
{
	struct world *w = *state;
	struct text answer = { 0 };

	on_port(w, "ns/svc", w->port, 2, 0);
	set(w);
	ask(w, AF_INET, w->port, GET, &answer);
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 200 ", 13), 0);
	assert_true(has(&answer, "\r\nContent-Type: application/json\r\n"));
	assert_true(has(&answer, "\r\nX-Content-Type-Options: nosniff\r\n"));
	assert_true(has(&answer, "\r\nX-Load-Balancing-Endpoint-Weight: 2\r\n"));
	assert_string_equal(strstr(text_str(&answer), "\r\n\r\n") + 4,
			    "{\n\t\"service\": {\n\t\t\"namespace\": \"ns\",\n\t\t\"name\": \"svc\"\n\t},\n"
			    "\t\"localEndpoints\": 2,\n\t\"serviceProxyHealthy\": true\n}");
	text_fini(&answer);
	w->sick = true;
	set(w);
	ask(w, AF_INET, w->port, GET, &answer);
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 503 ", 13), 0);
	assert_true(has(&answer, "\"localEndpoints\": 2,\n\t\"serviceProxyHealthy\": false\n"));
	text_fini(&answer);
}

/* Not the count of the family whose socket was opened first. */
static void each_family_has_its_own_count(void **state)
{
	struct world *w = *state;
	struct text answer = { 0 };
	int fd;

	on_port(w, "ns/dual", w->port, 0, 3);
	set(w);
	assert_int_equal(w->reports, 0);
	expect(w, AF_INET, w->port, GET, "503");
	fd = client(AF_INET6, 1, w->port);
	if (fd < 0)
		skip(); /* a machine without IPv6 */
	(void)close(fd);
	ask(w, AF_INET6, w->port, GET, &answer);
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 200 ", 13), 0);
	assert_true(has(&answer, "Weight: 3\r\n"));
	text_fini(&answer);
}

static void any_path_and_method_is_answered(void **state)
{
	static const char *const requests[] = {
		"GET /healthz?x=1#y HTTP/1.1\r\nHost: n\r\n\r\n", "HEAD / HTTP/1.1\r\nHost: n\r\n\r\n", "DELETE /a/../b HTTP/1.1\r\nHost: n\r\n\r\n",
		"POST / HTTP/1.1\r\nHost: n\r\nContent-Length: 3\r\n\r\nabc", "BREW /pot HTTP/1.1\r\nHost: n\r\n\r\n", "OPTIONS * HTTP/1.1\r\nHost: n\r\n\r\n",
		"PUT /x HTTP/1.1\r\nHost: n\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
	};
	struct world *w = *state;

	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	for (size_t i = 0; i < ARRAY_SIZE(requests); i++)
		expect(w, AF_INET, w->port, requests[i], "200");
}

/* A client in the middle of a request gets the state at the time of the answer. */
static void a_port_that_stays_is_left_alone(void **state)
{
	struct world *w = *state;
	struct text answer = { 0 };
	const uint16_t other = reserve_port();
	int fd;

	on_port(w, "ns/svc", w->port, 0, 0);
	on_port(w, "ns/moves", other, 1, 0);
	set(w);
	fd = client(AF_INET, 1, w->port); /* not accepted yet */
	w->list[0].ready[0] = 7;
	w->n = 1;
	set(w);
	assert_int_equal(client(AF_INET, 1, other), -1);
	send_all(&w->loop, fd, GET);
	read_all(&w->loop, fd, &answer);
	assert_true(has(&answer, "\"localEndpoints\": 7,"));
	text_fini(&answer);
	(void)close(fd);
	w->n = 0;
	set(w);
	assert_int_equal(client(AF_INET, 1, w->port), -1);
	assert_int_equal(w->reports, 0);
}

/* NULL: none. Borrowed until the next call. */
static const struct problem *problem(const struct world *w)
{
	static struct problems problems;
	const struct problem_check check = problems_check(&problems, "ports", mono_now());

	service_health_problems(w->checks, &check);
	problems_commit(&check);
	return problems.open;
}

static void a_port_in_use_is_told_once_and_tried_again(void **state)
{
	struct world *w = *state;
	uint16_t port;
	int fd = occupy(&port);
	struct mono end = mono_after(mono_now(), LIMIT_MS);

	on_port(w, "ns/svc", port, 1, 1);
	on_port(w, "ns/good", w->port, 1, 1);
	set(w);
	set(w);
	assert_string_equal(problem(w)->object, "ns/svc");
	assert_non_null(strstr(problem(w)->text, "Address already in use"));
	expect(w, AF_INET, w->port, GET, "200");
	(void)close(fd);
	while (problem(w) && !mono_reached(end, mono_now()))
		turn(&w->loop);
	assert_null(problem(w));
	expect(w, AF_INET, port, GET, "200");
}

static void a_port_of_two_services_is_told_once(void **state)
{
	struct world *w = *state;
	struct text answer = { 0 };

	on_port(w, "ns/b", w->port, 1, 1);
	on_port(w, "ns/a", w->port, 0, 0);
	set(w);
	set(w);
	assert_int_equal(w->reports, 1);
	assert_non_null(strstr(w->report, "service=ns/b"));
	ask(w, AF_INET, w->port, GET, &answer);
	assert_true(has(&answer, "\"name\": \"a\""));
	text_fini(&answer);
}

static void only_the_given_addresses_answer(void **state)
{
	struct world *w = *state;
	int fd;

	*vec_push(&w->addresses.list) = ip_of("127.0.0.2");
	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	assert_int_equal(client(AF_INET, 1, w->port), -1);
	assert_int_equal(client(AF_INET6, 1, w->port), -1);
	fd = client(AF_INET, 2, w->port);
	assert_true(fd >= 0);
	(void)close(fd);
	w->addresses.list.n = 0; /* all addresses: the socket of the single one must not prevent that */
	set(w);
	assert_int_equal(w->reports, 0);
	expect(w, AF_INET, w->port, GET, "200");
}

/* Independent of the addresses that have node ports. An IPv6 port is already open on all addresses. */
static void a_load_balancer_is_answered_at_its_own_address(void **state)
{
	const struct ip balancers[] = { ip_of("127.0.0.3"), ip_of("::1") };
	struct world *w = *state;
	int fd;

	*vec_push(&w->addresses.list) = ip_of("127.0.0.2");
	*vec_push(&w->addresses.list) = ip_of("::");
	on_port(w, "ns/svc", w->port, 1, 1);
	w->list[0].balancers = balancers;
	w->list[0].n_balancers = ARRAY_SIZE(balancers);
	set(w);
	assert_int_equal(w->reports, 0);
	assert_int_equal(client(AF_INET, 1, w->port), -1);
	fd = client(AF_INET, 3, w->port);
	assert_true(fd >= 0);
	(void)close(fd);
}

/* ---- hostile clients ---- */

/* For each request one client reads the answer and another one disconnects. After that a load
 * balancer must still get its answer. */
static void hostile_requests_do_no_harm(void **state)
{
	struct world *w = *state;

	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	for (int i = 0; i < HOSTILE; i++) {
		CLEANUP(free_p) char *request = hostile(i);
		struct text answer = { 0 };
		int reads = client(AF_INET, 1, w->port), leaves = client(AF_INET, 1, w->port);

		send_all(&w->loop, leaves, request);
		(void)close(leaves);
		send_all(&w->loop, reads, request);
		(void)shutdown(reads, SHUT_WR);
		read_all(&w->loop, reads, &answer);
		if (!is_valid_answer(request, &answer))
			fail_msg("request %d: %.200s", i, text_str(&answer));
		text_fini(&answer);
		(void)close(reads);
		expect(w, AF_INET, w->port, GET, "200");
	}
}

static void a_body_without_end_is_not_read(void **state)
{
	CLEANUP(free_p) char *body = xzalloc(800001);
	CLEANUP(free_p) char *request = NULL;
	struct world *w = *state;
	struct text answer = { 0 };

	memset(body, 'a', 800000);
	request = xfmt("POST / HTTP/1.1\r\nHost: n\r\nContent-Length: 800000\r\n\r\n%s", body);
	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	ask(w, AF_INET, w->port, request, &answer);
	assert_false(has(&answer, " 200 "));
	text_fini(&answer);
}

/* More clients than the connection limit, and none of them ever finishes. */
static void who_only_holds_connections_keeps_nobody_out(void **state)
{
	struct world *w = *state;
	struct mono begin;
	int fds[600];

	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
		fds[i] = client(AF_INET, 1, w->port);
		assert_true(fds[i] >= 0);
		if (i % 3)
			send_all(&w->loop, fds[i], i % 3 == 1 ? "GET / HT" : "POST / HTTP/1.1\r\nHost: n\r\nContent-Length: 50000\r\n\r\nabc");
		turn(&w->loop);
	}
	begin = mono_now();
	for (int i = 0; i < 5; i++)
		expect(w, AF_INET, w->port, GET, "200");
	assert_true(mono_now().ms - begin.ms < 5000); /* earlier than the timeout of the silent connections */
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		(void)close(fds[i]);
}

static void listeners_stay_within_their_share(void **state)
{
	struct world *w = *state;
	struct ip ips[6];
	const struct ips addresses = { { ips, ARRAY_SIZE(ips), 0 } };
	struct problems problems = { 0 };
	const struct problem_check check = problems_check(&problems, "ports", mono_now());
	const rlim_t was = limit_descriptors(128); /* the least share: 4 */
	size_t before;

	service_health_free(w->checks);
	assert_int_equal(service_health_new(&w->loop, w->thread, &w->checks, NULL), 0);
	(void)limit_descriptors(was);
	for (size_t i = 0; i < ARRAY_SIZE(ips); i++)
		ips[i] = (struct ip){ .family = AF_INET, .bytes = { 127, 0, 0, (uint8_t)(1 + i) } };
	on_port(w, "ns/svc", w->port, 1, 1);
	before = open_descriptors();
	for (size_t n = 0; n < 4; n++) { /* closed ones make room */
		service_health_set(w->checks, &(struct health_state){ { w->list, n % 2, 0 }, &addresses, true });
		assert_int_equal(open_descriptors() - before, n % 2 * 4);
	}
	service_health_problems(w->checks, &check);
	problems_commit(&check);
	assert_non_null(strstr(problems.open->text, "raise the limit of open files"));
	problems_fini(&problems);
}

/* A connection that cannot be accepted waits, and the loop does not spin meanwhile. */
static void no_descriptor_left(void **state)
{
	struct world *w = *state;
	struct text answer = { 0 };
	struct rlimit all, few;
	union addr at;
	int64_t cost_us;
	struct mono end;
	int fd;

	on_port(w, "ns/svc", w->port, 1, 1);
	set(w);
	fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &all), 0);
	few = (struct rlimit){ 3, all.rlim_max };
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &few), 0);
	assert_int_equal(connect(fd, &at.sa, address(AF_INET, 1, w->port, &at)), 0);
	assert_int_equal(fcntl(fd, F_SETFL, O_NONBLOCK), 0);
	cost_us = clock(); /* of all threads */
	for (end = mono_after(mono_now(), 300); !mono_reached(end, mono_now());)
		(void)usleep(10000);
	cost_us = clock() - cost_us;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &all), 0);
	assert_true(cost_us < 100000);
	send_all(&w->loop, fd, GET);
	read_all(&w->loop, fd, &answer);
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 200 ", 13), 0);
	text_fini(&answer);
	(void)close(fd);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

static void a_busy_loop_delays_nobody_and_one_that_hangs_fails(void **state)
{
	struct world *w = *state;

	on_port(w, "default/web", w->port, 1, 0);
	set(w);
	turn(&w->loop);
	assert_int_equal(status_without_loop(client(AF_INET, 1, w->port), GET), 200);
	(void)usleep(HUNG_MS * 1100);
	assert_int_equal(status_without_loop(client(AF_INET, 1, w->port), GET), 503);
	turn(&w->loop);
	assert_int_equal(status_without_loop(client(AF_INET, 1, w->port), GET), 200);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		TEST(the_answer_is_that_of_kube_proxy),
		TEST(each_family_has_its_own_count),
		TEST(any_path_and_method_is_answered),
		TEST(a_port_that_stays_is_left_alone),
		TEST(a_port_in_use_is_told_once_and_tried_again),
		TEST(a_port_of_two_services_is_told_once),
		TEST(only_the_given_addresses_answer),
		TEST(a_load_balancer_is_answered_at_its_own_address),
		TEST(hostile_requests_do_no_harm),
		TEST(a_body_without_end_is_not_read),
		TEST(who_only_holds_connections_keeps_nobody_out),
		TEST(listeners_stay_within_their_share),
		TEST(no_descriptor_left),
		HANG_TEST(a_busy_loop_delays_nobody_and_one_that_hangs_fails),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
