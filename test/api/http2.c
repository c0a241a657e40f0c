/* Requests that share an HTTP/2 connection, against a server that sends exactly the given frames (frames.py).
 * The loop stands still during say(), so libcurl finds all records of one command in its socket at once. */
#include "test/api/world.h"

#include "base/mono.h"
#include "source/kube/http.h"

#include <string.h>

#define REQUESTS 6
#define ROUNDS 18 /* each adds a request */
#define LIMIT_MS 20000
#define PATIENT_MS 60000 /* such a request notices no silence within the limit */
#define LIST 0           /* as lasts_ms */
#define WATCH 600000

struct reply {
	struct kube_call *call;
	size_t bytes;
	bool begun, ended, silent, failed;
	bool refuses; /* its body */
	bool is_slow; /* to take its body */
};

static struct api *world;
static struct kube_http *http;
static struct reply replies[REQUESTS + ROUNDS];

#define AWAIT(condition)                                                                \
	for (const struct mono until = mono_after(mono_now(), LIMIT_MS); !(condition);) \
	turn(until, #condition)

static void turn(struct mono until, const char *condition)
{
	if (mono_reached(until, mono_now()))
		fail_msg("never true: %s", condition);
	(void)uv_run(&world->loop, UV_RUN_ONCE);
}

static long ask_number(const char *command)
{
	return strtol(say(world, "%s", command), NULL, 10);
}

static void on_begun(void *ctx, int status, const char *type, const char *peer)
{
	((struct reply *)ctx)->begun = true;
}

static int on_body(void *ctx, const void *bytes, size_t n, struct err *err)
{
	struct reply *reply = ctx;

	reply->bytes += n;
	if (reply->is_slow)
		uv_sleep(2);
	return reply->refuses ? -1 : 0;
}

static void on_ended(void *ctx, const struct kube_answer *answer)
{
	struct reply *reply = ctx;

	reply->ended = true;
	reply->silent = answer->silent;
	reply->failed = answer->error || answer->status != 200;
}

/* Returns when the server holds the request, as number i. */
static void request(int i, int64_t lasts_ms, int64_t silence_ms)
{
	const struct kube_request get = {
		.target = "/",
		.accept = "*/*",
		.silence_ms = silence_ms,
		.lasts_ms = lasts_ms,
		.ctx = &replies[i],
		.begun = on_begun,
		.body = on_body,
		.ended = on_ended,
	};

	say(world, "hold 1");
	replies[i] = (struct reply){ .call = kube_http_send(http, &get, NULL) };
	AWAIT(ask_number("held") == i + 1);
}

static void begin(int n, int64_t lasts_ms, int64_t silence_ms)
{
	for (int i = 0; i < n; i++) {
		request(i, lasts_ms, silence_ms);
		say(world, "send H%d", i);
		AWAIT(replies[i].begun);
	}
	assert_true(kube_http_multiplexes(http));
}

/* Lets libcurl finish what it has to do, so that the next records find it asleep. */
static void settle(void)
{
	run_for(world, 10);
}

/* The request that libcurl runs first reads for all. That depends on addresses in memory, so in these tests each has its turn. */
static void the_end_of_a_list_follows_much_data(void **state)
{
	begin(REQUESTS, WATCH, PATIENT_MS); /* as watches, which get no help from a ping */
	for (int i = 0; i < REQUESTS; i++) {
		settle();
		say(world, "send D%d:10000 | D%d:10000 E%d:0", i, i, i);
		AWAIT(replies[i].ended);
		assert_false(replies[i].failed);
		assert_int_equal(replies[i].bytes, 20000);
	}
	assert_int_equal(ask_number("answered"), 0);
}

static void a_list_ends_with_much_data(void **state)
{
	begin(REQUESTS, LIST, PATIENT_MS);
	for (int i = 0; i < REQUESTS && !ask_number("answered"); i++) {
		settle();
		say(world, "send D%d:10000 | E%d:10000", i, i);
		AWAIT(replies[i].ended);
		assert_false(replies[i].failed);
		assert_int_equal(replies[i].bytes, 20000);
	}
}

static void an_event_follows_a_large_one(void **state)
{
	size_t sent[REQUESTS] = { 0 };

	begin(REQUESTS, WATCH, PATIENT_MS);
	for (int large = 0; large < REQUESTS; large++) {
		for (int small = 0; small < REQUESTS; small++) {
			settle();
			say(world, "send D%d:10000 | D%d:10000 D%d:100", large, large, small);
			sent[large] += 20000;
			sent[small] += 100;
			AWAIT(replies[large].bytes == sent[large] && replies[small].bytes == sent[small]);
		}
	}
	assert_int_equal(ask_number("answered"), 0);
}

static void an_event_follows_the_data_of_a_request_that_gives_up(void **state)
{
	begin(REQUESTS, WATCH, PATIENT_MS);
	for (int i = 1; i < REQUESTS; i++) {
		settle();
		replies[i].refuses = true;
		say(world, "send D%d:10000 | D%d:10000 D0:1", i, i);
		AWAIT(replies[i].ended && (replies[0].bytes == (size_t)i || replies[0].ended));
		if (replies[0].ended) /* libcurl 7.74 fails them all, so nothing waits */
			return;
	}
}

/* After a millisecond's delay, libcurl runs the request with the full buffer in the same pass, and so asks for no other. */
static void an_event_follows_a_request_that_gives_up_after_a_delay(void **state)
{
	size_t sent[REQUESTS] = { 0 };

	begin(REQUESTS, WATCH, PATIENT_MS);
	for (int i = REQUESTS; i < REQUESTS + ROUNDS && !replies[0].ended; i++) {
		const int slow = i % REQUESTS;

		request(i, WATCH, PATIENT_MS);
		say(world, "send H%d", i);
		AWAIT(replies[i].begun);
		settle();
		replies[i].refuses = replies[slow].is_slow = true;
		say(world, "send D%d:1 | D%d:10000 | D%d:10000 D0:1", slow, i, i);
		sent[slow]++;
		sent[0]++;
		AWAIT(replies[i].ended && (replies[0].bytes == sent[0] || replies[0].ended));
	}
}

/* The loop turns for the world's tick, every 20 ms. A slow machine only makes the turns fewer. */
static void quiet_watches_leave_the_loop_asleep(void **state)
{
	struct mono end;
	int turns = 0;

	begin(3, WATCH, PATIENT_MS);
	say(world, "send D0:10000 | D0:10000 D1:100 D2:100");
	AWAIT(replies[2].bytes == 100);
	for (end = mono_after(mono_now(), 1200); !mono_reached(end, mono_now()); turns++)
		(void)uv_run(&world->loop, UV_RUN_ONCE);
	assert_in_range(turns, 0, 1200 / 20 + 20);
	assert_int_equal(ask_number("answered"), 0);
}

static void a_ping_keeps_quiet_watches(void **state)
{
	begin(2, WATCH, 2000);
	AWAIT(ask_number("answered") >= 2);
	assert_false(replies[0].ended || replies[1].ended);
}

static void a_watch_that_outlasts_its_time_is_given_up(void **state)
{
	begin(1, 1500, 1000);
	AWAIT(replies[0].ended);
	assert_true(replies[0].silent);
}

/* The ping takes a new connection, and says nothing about the old one. */
static void a_quiet_watch_after_a_goaway_is_not_called_silent(void **state)
{
	begin(2, WATCH, 2000);
	say(world, "send G1");
	AWAIT(replies[0].ended && replies[1].ended);
	assert_false(replies[0].silent || replies[1].silent);
	assert_false(replies[0].failed && replies[1].failed); /* the first takes the connection with it */
}

static void a_watch_of_a_dead_server_is_called_silent(void **state)
{
	begin(1, WATCH, 1000);
	say(world, "die");
	AWAIT(replies[0].ended);
	assert_true(replies[0].silent);
}

static void a_server_that_dies_after_its_goaway_is_called_silent(void **state)
{
	begin(1, WATCH, 1000);
	say(world, "send G0");
	say(world, "deaf");
	AWAIT(replies[0].ended);
	assert_true(replies[0].silent);
}

/* libcurl sends it again. Version 8.1 fails it, which leaves that to the caller. */
static void a_request_that_crosses_a_goaway_does_not_hang(void **state)
{
	begin(1, WATCH, PATIENT_MS);
	request(1, LIST, PATIENT_MS);
	say(world, "send G0");
	AWAIT(replies[1].ended);
	say(world, "send D0:100");
	AWAIT(replies[0].bytes == 100);
}

static int setup(void **state)
{
	struct kube_access access = { .insecure = true };

	(void)world_setup_tls(state);
	world = *state;
	access.server = xfmt("https://127.0.0.1:%d", world->port);
	http = kube_http_new(&world->loop, &access);
	return 0;
}

static int teardown(void **state)
{
	kube_http_stop(http);
	(void)uv_run(&world->loop, UV_RUN_NOWAIT);
	kube_http_free(http);
	return world_teardown(state);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

/* API_SERVER=test/api/frames.py http2 [PATTERN] */
int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		CASE(the_end_of_a_list_follows_much_data),
		CASE(a_list_ends_with_much_data),
		CASE(an_event_follows_a_large_one),
		CASE(an_event_follows_the_data_of_a_request_that_gives_up),
		CASE(an_event_follows_a_request_that_gives_up_after_a_delay),
		CASE(quiet_watches_leave_the_loop_asleep),
		CASE(a_ping_keeps_quiet_watches),
		CASE(a_watch_that_outlasts_its_time_is_given_up),
		CASE(a_quiet_watch_after_a_goaway_is_not_called_silent),
		CASE(a_watch_of_a_dead_server_is_called_silent),
		CASE(a_server_that_dies_after_its_goaway_is_called_silent),
		CASE(a_request_that_crosses_a_goaway_does_not_hang),
	};

	if (argc > 1)
		select_tests(argv[1], tests, ARRAY_SIZE(tests));
	return cmocka_run_group_tests(tests, NULL, NULL);
}
