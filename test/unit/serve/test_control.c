#include "test/unit/support/loop_client.h"

#include "base/mono.h"
#include "base/text.h"
#include "core/status/view.h"
#include "serve/control.h"
#include "serve/status_json.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <uv.h>

struct world {
	uv_loop_t loop;
	char dir[64];
	char *path;
	struct control *control;
	size_t n_vss; /* of the view that it returns */
	unsigned views;
	struct drain_order order; /* the last order */
	unsigned orders;
	int answer; /* the result of the next order */
};

static struct view *make_view(void *ctx, const struct status_query *query)
{
	struct world *world = ctx;
	struct arena *arena = arena_new();
	struct view *view = arena_alloc(arena, sizeof(*view));

	*view = (struct view){ .arena = arena, .synced = true, .audit_age_ms = -1, .n_vss = world->n_vss };
	view->vss = arena_alloc(arena, world->n_vss * sizeof(*view->vss));
	for (size_t i = 0; i < world->n_vss; i++)
		view->vss[i] = (struct view_vs){ .key = vs_of("10.96.0.10:80/tcp"), .attrs = { .sched = "rr" }, .service = "default/web",
						 .port_name = "http", .state = "serving" };
	world->views++;
	return view;
}

static struct view *make_drains(void *ctx, const struct drains_query *query)
{
	return make_view(ctx, NULL);
}

static struct view_backend make_backend(void *ctx, const struct backend_query *query, struct arena *arena)
{
	((struct world *)ctx)->views++;
	return (struct view_backend){ 0 };
}

static struct view_traces make_traces(void *ctx, const struct trace_target *target, struct arena *arena)
{
	((struct world *)ctx)->views++;
	return (struct view_traces){ 0 };
}

static struct view_history make_history(void *ctx, const char *service, struct arena *arena)
{
	((struct world *)ctx)->views++;
	return (struct view_history){ 0 };
}

static int take_order(void *ctx, const struct drain_order *order, size_t *ret_n, struct err *err)
{
	struct world *world = ctx;

	world->order = *order;
	world->orders++;
	*ret_n = 3;
	return world->answer ? err_set(err, world->answer, "\"no\"") : 0;
}

static int start(struct world *world, struct err *err)
{
	const struct control_callbacks callbacks = {
		.ctx = world, .status = make_view, .drains = make_drains, .backend = make_backend, .traces = make_traces,
		.history = make_history, .order = take_order,
	};

	return control_start(&world->loop, world->path, &callbacks, &world->control, err);
}

static int setup(void **state)
{
	struct world *world = xzalloc(sizeof(*world));

	strcpy(world->dir, "/tmp/test-control-XXXXXX");
	assert_non_null(mkdtemp(world->dir));
	world->path = xfmt("%s/%s", world->dir, CONTROL_SOCKET);
	assert_int_equal(uv_loop_init(&world->loop), 0);
	*state = world;
	return 0;
}

static int teardown(void **state)
{
	struct world *world = *state;
	struct stat st;

	control_stop(world->control);
	(void)uv_run(&world->loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&world->loop), 0);
	if (world->control)
		assert_int_equal(lstat(world->path, &st), -1); /* the server removed its socket */
	(void)unlink(world->path);
	assert_int_equal(rmdir(world->dir), 0);
	free(world->path);
	free(world);
	return 0;
}

/* ---- clients ---- */

static int client(const struct world *world)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	assert_true(fd >= 0);
	strcpy(address.sun_path, world->path);
	assert_int_equal(connect(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	return fd;
}

static void ask(struct world *world, const char *request, struct text *ret)
{
	int fd = client(world);

	send_all(&world->loop, fd, request);
	read_all(&world->loop, fd, ret);
	close(fd);
}

#define GET(path) "GET " path " HTTP/1.1\r\nHost: sluice\r\nConnection: close\r\n\r\n"

/* The body of an answer in chunks. */
static void join_chunks(const char *from, struct text *ret)
{
	char *data;
	size_t n;

	while ((n = strtoul(from, &data, 16)) > 0) {
		text_add_bytes(ret, data + 2, n); /* after the line's end */
		from = data + 2 + n + 2;
	}
}

static json_t *body_of(const struct text *answer)
{
	const char *body = strstr(text_str(answer), "\r\n\r\n");
	struct text joined = { 0 };
	json_error_t error;
	json_t *json;

	assert_non_null(body);
	if (strstr(text_str(answer), "Transfer-Encoding: chunked"))
		join_chunks(body + 4, &joined);
	else
		text_add(&joined, "%s", body + 4);
	json = json_loads(text_str(&joined), 0, &error);
	if (!json)
		fail_msg("%s: %s", error.text, body);
	text_fini(&joined);
	return json;
}

static void expect_status(struct world *world, const char *request, const char *status)
{
	struct text answer = { 0 };

	ask(world, request, &answer);
	if (strncmp(text_str(&answer), "HTTP/1.1 ", 9) != 0 || strncmp(text_str(&answer) + 9, status, 3) != 0)
		fail_msg("%.60s: %.200s", request, text_str(&answer));
	text_fini(&answer);
}

/* ---- tests ---- */

static void status_and_drains_are_answered(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	json_t *json;

	world->n_vss = 3;
	assert_int_equal(start(world, NULL), 0);
	ask(world, GET(STATUS_PATH), &answer);
	assert_non_null(strstr(text_str(&answer), "Content-Type: application/json\r\n"));
	json = body_of(&answer);
	assert_int_equal(json_array_size(json_object_get(json, "virtualServers")), 3);
	json_decref(json);
	text_fini(&answer);
	ask(world, GET(DRAINS_PATH), &answer);
	json = body_of(&answer);
	assert_true(json_is_array(json_object_get(json, "outcomes")));
	json_decref(json);
	text_fini(&answer);
	assert_int_equal(world->views, 2);
}

/* Larger than any socket buffer: written in many turns. */
static void a_large_answer_arrives_whole(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	json_t *json;

	world->n_vss = 10000;
	assert_int_equal(start(world, NULL), 0);
	ask(world, GET(STATUS_PATH), &answer);
	json = body_of(&answer);
	assert_int_equal(json_array_size(json_object_get(json, "virtualServers")), 10000);
	json_decref(json);
	text_fini(&answer);
}

static void anything_else_is_refused(void **state)
{
	struct world *world = *state;
	CLEANUP(free_p) char *many = xzalloc(40001);
	CLEANUP(free_p) char *large = NULL;
	struct text answer = { 0 };
	json_t *json;

	assert_int_equal(start(world, NULL), 0);
	expect_status(world, GET("/"), "404");
	expect_status(world, GET("/v1/status/"), "404");
	expect_status(world, GET("/v1/../v1/status"), "404");
	expect_status(world, "POST /v1/status HTTP/1.1\r\nHost: s\r\nConnection: close\r\nContent-Length: 3\r\n\r\nabc", "405");
	expect_status(world, "DELETE /v1/drains HTTP/1.1\r\nHost: s\r\nConnection: close\r\n\r\n", "405");
	ask(world, "nonsense\r\n\r\n", &answer); /* closed, with or without an answer */
	assert_null(strstr(text_str(&answer), "200"));
	text_fini(&answer);
	memset(many, 'a', 40000);
	large = xfmt("GET /v1/status HTTP/1.1\r\nHost: s\r\nX-Large: %s\r\n\r\n", many);
	expect_status(world, large, "431");
	assert_int_equal(world->views, 0); /* none of these requests made the server build a view */
	ask(world, GET("/nothing"), &answer);
	json = body_of(&answer);
	assert_non_null(json_string_value(json_object_get(json, "error")));
	json_decref(json);
	text_fini(&answer);
	expect_status(world, "HEAD /v1/status HTTP/1.1\r\nHost: s\r\nConnection: close\r\n\r\n", "200");
	expect_status(world, "GET /v1/status HTTP/1.1\r\nHost: s\r\nConnection: close\r\nContent-Length: 3\r\n\r\nabc", "200");
}

#define POST(path) "POST " path " HTTP/1.1\r\nHost: sluice\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"

static void orders_are_taken(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	json_t *json;

	assert_int_equal(start(world, NULL), 0);
	ask(world, POST(DRAIN_PATH "?address=%5Bfd00::5%5D:8080&service=default/web&limit=1m30s&force=1"), &answer);
	json = body_of(&answer);
	assert_int_equal(json_integer_value(json_object_get(json, "done")), 3);
	json_decref(json);
	text_fini(&answer);
	assert_int_equal(world->order.backends.v->at.port, 8080);
	assert_string_equal(world->order.backends.v->service, "default/web");
	assert_true(world->order.limited && world->order.force && !world->order.undrain);
	assert_int_equal(world->order.backends.n, 1);
	assert_int_equal(world->order.limit_ms, 90000);
	expect_status(world, POST(UNDRAIN_PATH "?address=10.1.0.5"), "200");
	assert_true(world->order.undrain && !world->order.limited && !world->order.force);
	assert_int_equal(world->order.backends.v->at.port, 0);
	assert_int_equal(world->order.forget, FORGET_NOTHING);
	expect_status(world, POST(FORGET_PATH "?address=10.1.0.5,10.1.0.6"), "200");
	assert_int_equal(world->order.forget, FORGET_ALL);
	assert_int_equal(world->order.backends.n, 2);
	expect_status(world, POST(FORGET_PATH "?address=10.1.0.5&only=affinity"), "200");
	assert_int_equal(world->order.forget, FORGET_AFFINITY);
	expect_status(world, POST(FORGET_PATH "?address=10.1.0.5&only="), "400");
	expect_status(world, GET(FORGET_PATH "?address=10.1.0.5"), "405");
	world->answer = -EBUSY;
	ask(world, POST(DRAIN_PATH "?address=10.1.0.5"), &answer);
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 409", 12), 0);
	json = body_of(&answer);
	assert_string_equal(json_string_value(json_object_get(json, "error")), "\"no\"");
	json_decref(json);
	text_fini(&answer);
}

static void orders_that_say_nothing_are_refused(void **state)
{
	static const char *const queries[] = {
		"", "?address", "?address=", "?address=web", "?address=10.1.0.5:0", "?address=10.1.0.5:99999", "?address=10.1.0.5%00:80", "?address=10.1.0.5/24",
		"?address=10.1.0.5&service=", "?address=10.1.0.5&service=web", "?address=10.1.0.5&service=a/b/c", "?address=10.1.0.5&service=a/%0ab",
		"?address=10.1.0.5&service=A/%22", "?address=10.1.0.5&limit=", "?address=10.1.0.5&limit=-1s", "?address=10.1.0.5&limit=soon",
		"?address=10.1.0.5&limit=99999999999h",
	};
	struct world *world = *state;
	CLEANUP(free_p) char *many = xzalloc(401);
	CLEANUP(free_p) char *large = NULL;

	assert_int_equal(start(world, NULL), 0);
	for (size_t i = 0; i < ARRAY_SIZE(queries); i++) {
		CLEANUP(free_p) char *request = xfmt("POST %s%s HTTP/1.1\r\nHost: s\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", DRAIN_PATH, queries[i]);

		expect_status(world, request, "400");
	}
	memset(many, 'a', 400);
	large = xfmt("POST %s?address=10.1.0.5&service=a/%s HTTP/1.1\r\nHost: s\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", DRAIN_PATH, many);
	expect_status(world, large, "400");
	expect_status(world, GET(DRAIN_PATH "?address=10.1.0.5"), "405"); /* reading changes nothing */
	expect_status(world, GET(UNDRAIN_PATH "?address=10.1.0.5"), "405");
	expect_status(world, GET(BACKEND_PATH "?address=nobody"), "400");
	expect_status(world, GET(WHY_PATH), "400");
	expect_status(world, GET(WHY_PATH "?to=web"), "400");
	expect_status(world, GET(WHY_PATH "?to=10.96.0.10:99999"), "400");
	expect_status(world, GET(WHY_PATH "?to=10.96.0.10&from=web"), "400");
	expect_status(world, GET(HISTORY_PATH "?service=/"), "400");
	expect_status(world, GET(HISTORY_PATH "?service=web"), "400");
	assert_int_equal(world->orders, 0);
	assert_int_equal(world->views, 0);
	expect_status(world, GET(BACKEND_PATH "?address=10.1.0.5:8080"), "200");
	expect_status(world, GET(WHY_PATH "?to=[fd00::1]:53/udp&from=fd00::9"), "200");
	expect_status(world, GET(HISTORY_PATH "?service=default/web"), "200");
	expect_status(world, GET(HISTORY_PATH), "200");
	expect_status(world, GET(HISTORY_PATH "?service=default/"), "200");
}

static void only_root_may_connect(void **state)
{
	struct world *world = *state;
	mode_t old = umask(0);
	struct stat st;

	assert_int_equal(start(world, NULL), 0);
	assert_int_equal(umask(old), 0); /* the server restored the mask */
	assert_int_equal(stat(world->path, &st), 0);
	assert_true(S_ISSOCK(st.st_mode));
	assert_int_equal(st.st_mode & 07777, 0600);
}

/* The socket that a killed sluice left. */
static void a_stale_socket_is_replaced(void **state)
{
	struct world *world = *state;
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	strcpy(address.sun_path, world->path);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	close(fd);
	assert_int_equal(start(world, NULL), 0);
	expect_status(world, GET(STATUS_PATH), "200");
}

static void a_removed_socket_is_restored(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	int old;

	assert_int_equal(start(world, NULL), 0);
	old = client(world);
	expect_status(world, GET(STATUS_PATH), "200");
	assert_int_equal(control_restore(world->control, NULL), 0);
	assert_int_equal(unlink(world->path), 0);
	assert_int_equal(control_restore(world->control, NULL), 1);
	assert_int_equal(control_restore(world->control, NULL), 0);
	expect_status(world, GET(STATUS_PATH), "200");
	send_all(&world->loop, old, GET(DRAINS_PATH));
	read_all(&world->loop, old, &answer);
	assert_non_null(strstr(text_str(&answer), " 200"));
	text_fini(&answer);
	close(old);
}

static void another_file_is_left_alone(void **state)
{
	struct world *world = *state;
	int fd = open(world->path, O_CREAT | O_WRONLY, 0600);
	struct err err = { "" };
	struct stat st;

	assert_true(fd >= 0);
	close(fd);
	assert_int_equal(start(world, &err), -EEXIST);
	assert_non_null(strstr(err.text, world->path));
	assert_int_equal(stat(world->path, &st), 0);
	assert_true(S_ISREG(st.st_mode));
}

static void a_missing_directory_is_named(void **state)
{
	struct world *world = *state;
	struct err err = { "" };

	free(world->path);
	world->path = xfmt("%s/absent/%s", world->dir, CONTROL_SOCKET);
	assert_int_equal(start(world, &err), -ENOENT);
	assert_non_null(strstr(err.text, world->path));
}

/* Clients that send nothing or half a request, or that disappear, do not block others. */
static void slow_clients_do_not_block(void **state)
{
	struct world *world = *state;
	int silent, half;

	world->n_vss = 3000;
	assert_int_equal(start(world, NULL), 0);
	silent = client(world);
	half = client(world);
	send_all(&world->loop, half, "GET /v1/sta");
	for (int i = 0; i < 20; i++) {
		int gone = client(world);

		send_all(&world->loop, gone, GET(STATUS_PATH)); /* …and never reads */
		close(gone);
	}
	expect_status(world, GET(STATUS_PATH), "200");
	close(silent);
	close(half);
}

/* At the limit a new connection waits until another one ends, not longer. */
static void connections_are_limited(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	struct mono asked_at;
	int fds[70];

	assert_int_equal(start(world, NULL), 0);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
		fds[i] = client(world);
		turn(&world->loop);
	}
	for (size_t i = 0; i < 20; i++)
		close(fds[i]);
	asked_at = mono_now();
	send_all(&world->loop, fds[69], GET(STATUS_PATH));
	read_all(&world->loop, fds[69], &answer);
	assert_true(mono_now().ms - asked_at.ms < 5000); /* earlier than the timeout of the silent connections */
	assert_int_equal(strncmp(text_str(&answer), "HTTP/1.1 200", 12), 0);
	text_fini(&answer);
	for (size_t i = 20; i < ARRAY_SIZE(fds); i++)
		close(fds[i]);
}

/* Two requests on one connection. */
static void a_connection_can_be_kept(void **state)
{
	struct world *world = *state;
	struct text answer = { 0 };
	int fd;

	assert_int_equal(start(world, NULL), 0);
	fd = client(world);
	send_all(&world->loop, fd, "GET /v1/drains HTTP/1.1\r\nHost: s\r\n\r\n" GET(DRAINS_PATH));
	read_all(&world->loop, fd, &answer);
	assert_non_null(strstr(text_str(&answer) + 1, "HTTP/1.1 200"));
	assert_int_equal(world->views, 2);
	text_fini(&answer);
	close(fd);
}

/* Stops in the middle of an answer. The teardown checks that all memory and handles are freed. */
static void stop_ends_open_connections(void **state)
{
	struct world *world = *state;
	int fd;

	world->n_vss = 10000;
	assert_int_equal(start(world, NULL), 0);
	fd = client(world);
	send_all(&world->loop, fd, GET(STATUS_PATH));
	while (!world->views)
		turn(&world->loop);
	control_stop(world->control);
	world->control = NULL;
	(void)uv_run(&world->loop, UV_RUN_DEFAULT);
	close(fd);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
int main(void)
{
	static const struct CMUnitTest tests[] = {
		TEST(status_and_drains_are_answered),
		TEST(a_large_answer_arrives_whole),
		TEST(anything_else_is_refused),
		TEST(orders_are_taken),
		TEST(orders_that_say_nothing_are_refused),
		TEST(only_root_may_connect),
		TEST(a_stale_socket_is_replaced),
		TEST(a_removed_socket_is_restored),
		TEST(another_file_is_left_alone),
		TEST(a_missing_directory_is_named),
		TEST(slow_clients_do_not_block),
		TEST(connections_are_limited),
		TEST(a_connection_can_be_kept),
		TEST(stop_ends_open_connections),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
