/* Clients of a port use only its share of the descriptors, and wait if none is free. */
#include "http/port.h"
#include "http/probe_thread.h"
#include "test/unit/support/descriptors.h"
#include "test/unit/support/loop_client.h"

#define CLIENTS 100
#define SHARE 24

static enum MHD_Result answer(void *ctx, struct MHD_Connection *connection, const char *method, const char *path)
{
	struct text body = { 0 };

	text_add(&body, "ok");
	return http_answer(connection, MHD_HTTP_OK, "text/plain", &body, NULL);
}

static bool is_probe(const char *start)
{
	return strncmp(start, "GET /livez", strlen("GET /livez")) == 0;
}

static int client(uv_loop_t *loop, uint16_t port, const char *request)
{
	const struct sockaddr_in at = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK), .sin_port = htons(port),
	};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	assert_true(connect(fd, (const struct sockaddr *)&at, sizeof(at)) == 0 || errno == EINPROGRESS);
	send_all(loop, fd, request);
	turn(loop);
	return fd;
}

static void flood(uv_loop_t *loop, uint16_t port)
{
	const size_t before = open_descriptors();
	struct text reply = { 0 };
	int fds[CLIENTS + 1];

	for (size_t i = 0; i < CLIENTS; i++)
		fds[i] = client(loop, port, i % 2 ? "GET /livez" : "GET /other"); /* never complete */
	fds[CLIENTS] = client(loop, port, "GET /livez HTTP/1.0\r\n\r\n");
	read_all(loop, fds[CLIENTS], &reply);
	assert_non_null(strstr(text_str(&reply), " 200 "));
	assert_in_range(open_descriptors() - before - ARRAY_SIZE(fds), 1, SHARE);
	text_fini(&reply);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		(void)close(fds[i]);
}

static void idle_clients_stay_within_the_share(void **state)
{
	for (int with_thread = 0; with_thread < 2; with_thread++) {
		struct http_port_options options = {
			.name = "x", .at.ip = ip_of("127.0.0.1"), .connections = 1024, .held = 1024, .descriptors = SHARE,
			.hard_fail = true, .answer = answer, .is_probe = is_probe, .answer_probe = answer,
		};
		struct http_port *port;
		uv_loop_t loop;

		assert_int_equal(uv_loop_init(&loop), 0);
		if (with_thread)
			assert_int_equal(probe_thread_start(&loop, PROBE_HUNG_MS, &options.thread, NULL), 0);
		options.at.port = reserve_port();
		assert_int_equal(http_port_open(&loop, &options, &port, NULL), 0);
		flood(&loop, options.at.port);
		http_port_close(port);
		probe_thread_stop(options.thread);
		(void)uv_run(&loop, UV_RUN_DEFAULT);
		assert_int_equal(uv_loop_close(&loop), 0);
	}
}

/* Returns the CPU time of all threads. */
static clock_t run_without_descriptors(uv_loop_t *loop, int fd, uint16_t port)
{
	const struct sockaddr_in at = {
		.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons(port),
	};
	const struct mono end = mono_after(mono_now(), 300);
	const rlim_t limit = limit_descriptors(3);
	const clock_t began = clock();

	assert_true(connect(fd, (const struct sockaddr *)&at, sizeof(at)) == 0 || errno == EINPROGRESS);
	send_all(loop, fd, "GET /other HTTP/1.0\r\n\r\n");
	while (!mono_reached(end, mono_now()))
		turn(loop);
	(void)limit_descriptors(limit);
	return clock() - began;
}

static void wait_for_a_descriptor(bool with_thread, bool with_idle_client)
{
	struct http_port_options options = {
		.name = "x",
		.at = { .ip = ip_of("127.0.0.1"), .port = reserve_port() },
		.connections = 8,
		.hard_fail = true,
		.answer = answer,
		.is_probe = is_probe,
		.answer_probe = answer,
	};
	CLEANUP(close_p) int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	CLEANUP(close_p) int idle = -1;
	CLEANUP(text_fini) struct text reply = { 0 };
	struct http_port *port;
	uv_loop_t loop;

	assert_int_equal(uv_loop_init(&loop), 0);
	if (with_thread)
		assert_int_equal(probe_thread_start(&loop, PROBE_HUNG_MS, &options.thread, NULL), 0);
	assert_int_equal(http_port_open(&loop, &options, &port, NULL), 0);
	if (with_idle_client)
		idle = client(&loop, options.at.port, "GET /other");
	assert_in_range(run_without_descriptors(&loop, fd, options.at.port), 0, CLOCKS_PER_SEC / 20);
	read_all(&loop, fd, &reply);
	assert_non_null(strstr(text_str(&reply), " 200 "));
	if (with_idle_client) /* the response has not waited for its timeout */
		assert_int_equal(poll(&(struct pollfd){ .fd = idle, .events = POLLIN }, 1, 0), 0);
	http_port_close(port);
	probe_thread_stop(options.thread);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
}

static void a_client_without_a_descriptor_costs_no_cpu(void **state)
{
	wait_for_a_descriptor(false, false);
	wait_for_a_descriptor(true, false);
}

static void a_free_descriptor_is_used_while_other_clients_stay(void **state)
{
	wait_for_a_descriptor(false, true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(idle_clients_stay_within_the_share),
		cmocka_unit_test(a_client_without_a_descriptor_costs_no_cpu),
		cmocka_unit_test(a_free_descriptor_is_used_while_other_clients_stay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
