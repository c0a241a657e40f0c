/* Waits, and the protocol between nodes. */
#include "test/unit/support/cluster.h"
#include "test/unit/support/descriptors.h"

static void a_wait_ends_with_the_last_node(void **state)
{
	struct cluster c;

	begin(&c, 3);
	set(&c.mine, (struct backend_state){ .use = BACKEND_SERVES });
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	wait_for(&c, CONDITION_QUIET, 60000);
	run_for(&c, 200);
	assert_int_equal(c.ended, -1);
	set(&c.mine, (struct backend_state){ .progress = { .hold = HOLD_OPEN, .open = 3 } });
	run_for(&c, 100);
	assert_int_equal(c.ended, -1);
	set(&c.others, (struct backend_state){ .progress = { .hold = HOLD_OPEN, .open = 3 } });
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	assert_string_equal(text_str(&c.text), POD " is quiet on 4 of 4 nodes\n");
	assert_int_equal(c.requests, 3); /* one for each node */
	end(&c);
}

static void drained_counts_connections(void **state)
{
	struct cluster c;

	begin(&c, 1);
	set(&c.others, (struct backend_state){ .progress = { .hold = HOLD_OPEN, .open = 3 } });
	wait_for(&c, CONDITION_DRAINED, 60000);
	run_for(&c, 200);
	assert_int_equal(c.ended, -1);
	set(&c.others, (struct backend_state){ 0 });
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
}

static void after_its_time_it_says_who_is_missing(void **state)
{
	struct cluster c;

	begin(&c, 7);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	wait_for(&c, CONDITION_QUIET, 300);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_TIMED_OUT);
	assert_string_equal(text_str(&c.text), POD " is quiet on 1 of 8 nodes; not yet on n2, n3, n4, n5, n6 and 2 more\n");
	end(&c);
}

static void a_dead_node_holds_nobody_up(void **state)
{
	struct cluster c;
	struct mono began = mono_now();

	begin(&c, 1);
	c.dead = true;
	http_port_close(TAKE(c.http)); /* nobody listens */
	wait_for(&c, CONDITION_QUIET, 60000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_INCOMPLETE);
	assert_string_equal(text_str(&c.text), POD " is quiet on 1 of 3 nodes; no answer from n2 (Connection refused), dead (Connection refused)\n");
	assert_true(mono_now().ms - began.ms < 6000);
	end(&c);
}

static void a_node_that_does_not_know_us_is_named(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.strangers = true;
	wait_for(&c, CONDITION_QUIET, 60000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_INCOMPLETE);
	assert_non_null(strstr(text_str(&c.text), "no answer from n2 (status 403: this node connects from"));
	end(&c);
}

static void many_hooks_share_one_question(void **state)
{
	struct cluster c;
	int fds[16];

	begin(&c, 2);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		fds[i] = client(&c, "GET //quiet?timeout=1m HTTP/1.0\r\n\r\n");
	RUN_UNTIL(&c, rollout_counts(c.rollout)->now == ARRAY_SIZE(fds) && c.requests >= 2);
	run_for(&c, 100);
	assert_int_equal(c.requests, 2);
	set(&c.others, (struct backend_state){ 0 });
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
		struct text got = { 0 };

		read_all(&c.loop, fds[i], &got);
		assert_non_null(strstr(text_str(&got), " 200 OK"));
		assert_non_null(strstr(text_str(&got), POD " is quiet on 3 of 3 nodes"));
		text_fini(&got);
		(void)close(fds[i]);
	}
	end(&c);
}

static void one_pod_cannot_take_all_places(void **state)
{
	struct cluster c;
	struct text got = { 0 };
	int fds[17];

	begin(&c, 1);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		fds[i] = client(&c, "GET /quiet?timeout=1m HTTP/1.0\r\n\r\n");
	read_all(&c.loop, fds[16], &got);
	assert_non_null(strstr(text_str(&got), " 429 "));
	text_fini(&got);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		(void)close(fds[i]);
	end(&c);
}

static void a_cancelled_hook_ends_all_questions(void **state)
{
	struct cluster c;
	size_t looks;
	int fd;

	begin(&c, 2);
	set(&c.mine, (struct backend_state){ .use = BACKEND_SERVES });
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	fd = client(&c, "GET /quiet?timeout=1m HTTP/1.1\r\nHost: x\r\n\r\n");
	run_for(&c, 300);
	assert_int_equal(rollout_counts(c.rollout)->now, 1);
	(void)close(fd);
	run_for(&c, 4000); /* the question stays for a moment */
	assert_int_equal(rollout_counts(c.rollout)->now, 0);
	assert_true(rollout_counts(c.rollout)->took[WAIT_CANCELLED].sum > 0.2);
	looks = c.others.looks;
	local_changed(c.others.here);
	run_for(&c, 50);
	assert_int_equal(c.others.looks, looks); /* nobody asks there any more */
	end(&c);
}

/* Waiting for one node must not hide that another one sends again. */
static void old_answers_are_asked_for_again(void **state)
{
	struct cluster c;

	begin(&c, 2);
	set(&c.mine, (struct backend_state){ .use = BACKEND_SERVES });
	wait_for(&c, CONDITION_QUIET, 60000);
	run_for(&c, 8500);
	assert_int_equal(c.requests, 2);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	set(&c.mine, (struct backend_state){ 0 });
	run_for(&c, 300);
	assert_int_equal(c.ended, -1);
	set(&c.others, (struct backend_state){ 0 });
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	assert_int_equal(c.requests, 4);
	end(&c);
}

static void a_node_that_accepts_but_says_nothing_is_given_up(void **state)
{
	struct cluster c;
	struct mono began = mono_now();
	int fd;

	begin(&c, 1);
	http_port_close(TAKE(c.http));
	run_for(&c, 10);
	assert_int_equal(http_listen(AF_INET, &(struct rs_key){ .ip = ip_of("0.0.0.0"), .port = c.port }, false, false, &fd), 0);
	wait_for(&c, CONDITION_QUIET, 60000);
	run_for(&c, 11000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_INCOMPLETE);
	assert_string_equal(text_str(&c.text), POD " is quiet on 1 of 2 nodes; no answer from n2 (timed out)\n");
	assert_in_range(mono_now().ms - began.ms, 12000, 60000); /* it may only be busy */
	(void)close(fd);
	end(&c);
}

static void no_node_is_given_up_because_this_one_stood_still(void **state)
{
	struct cluster c;
	size_t before;

	begin(&c, 1);
	wait_for(&c, CONDITION_QUIET, 60000);
	before = open_descriptors();
	while (open_descriptors() == before) /* until it connects */
		(void)uv_run(&c.loop, UV_RUN_NOWAIT);
	(void)usleep(5100000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
}

/* With 128 descriptors, four requests run at a time. */
static void nodes_wait_for_a_free_descriptor(void **state)
{
	const rlim_t was = limit_descriptors(128);
	struct cluster c;

	begin(&c, 20);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	wait_for(&c, CONDITION_QUIET, 60000);
	for (int i = 0; i < 100 && c.requests < 4; i++)
		run_for(&c, 100);
	run_for(&c, 300);
	assert_int_equal(c.requests, 4);
	set(&c.others, (struct backend_state){ .use = BACKEND_OUT });
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
	(void)limit_descriptors(was);
}

/* A node that was done with one pod, and is lost while it still uses another one. */
static void a_lost_node_is_missing_only_where_it_was_not_done(void **state)
{
	struct wait_ask ask = { .at.ip = ip_of(POD), .timeout_ms = 60000, .ended = count_reached };
	struct wait *done, *open;
	struct cluster c;

	begin(&c, 1);
	set(&c.mine, (struct backend_state){ .use = BACKEND_SERVES });
	c.others.busy_port = 2;
	ask.at.port = 1;
	done = rollout_wait(c.rollout, &ask);
	ask.at.port = 2;
	open = rollout_wait(c.rollout, &ask);
	RUN_UNTIL(&c, c.others.looks);
	run_for(&c, 200);
	c.strangers = true;
	rollout_routes_close(c.their_answers);
	c.their_answers = routes_of(&c, &c.others);
	RUN_UNTIL(&c, c.doubts);
	wait_describe(open, &c.text);
	assert_non_null(strstr(text_str(&c.text), "no answer from n2 (status 403: "));
	text_fini(&c.text);
	wait_describe(done, &c.text);
	assert_non_null(strstr(text_str(&c.text), POD ":1 is quiet on 1 of 2 nodes"));
	assert_null(strstr(text_str(&c.text), "no answer"));
	wait_cancel(done);
	wait_cancel(open);
	end(&c);
}

/* sluice may be starting when a hook comes. */
static void the_other_nodes_are_asked_when_they_are_known(void **state)
{
	struct cluster c;

	begin(&c, 2);
	c.starting = true;
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	wait_for(&c, CONDITION_QUIET, 60000);
	run_for(&c, 200);
	assert_int_equal(c.ended, -1);
	c.starting = false;
	run_for(&c, 200);
	assert_int_equal(c.ended, -1);
	set(&c.others, (struct backend_state){ 0 });
	run_until_ended(&c);
	assert_string_equal(text_str(&c.text), POD " is quiet on 3 of 3 nodes\n");
	end(&c);
}

static void nodes_that_were_not_asked_yet_do_not_count(void **state)
{
	struct cluster c;

	begin(&c, 3);
	c.starting = true;
	wait_for(&c, CONDITION_QUIET, 100);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_TIMED_OUT);
	assert_string_equal(text_str(&c.text), POD ": the other nodes are not known yet\n");
	end(&c);
}

/* The longest addresses, as many as one request may have. */
static void a_hundred_pods_end_at_once(void **state)
{
	struct cluster c;

	begin(&c, 1);
	for (size_t i = 0; i < 100; i++) {
		CLEANUP(free_p) char *at = xfmt("fd00:1111:2222:3333:4444:5555:6666:1%03zu", i);
		const struct ip ip = ip_of(at);

		assert_non_null(rollout_wait(c.rollout, &(struct wait_ask){ .at = { .ip = ip, .port = 65535 }, .timeout_ms = 5000,
									    .ended = count_reached, .ctx = &c }));
	}
	RUN_UNTIL(&c, c.n_reached == 100);
	assert_int_equal(c.requests, 1);
	end(&c);
}

/* Else clients that have waited could keep all places of the port. */
static void a_client_that_has_waited_is_let_go(void **state)
{
	struct cluster c;
	struct text got = { 0 };
	struct mono began = mono_now();
	int fd;

	begin(&c, 0);
	fd = client(&c, "GET /quiet HTTP/1.1\r\nHost: x\r\n\r\n");
	read_all(&c.loop, fd, &got);
	assert_non_null(strstr(text_str(&got), " 200 OK"));
	assert_true(mono_now().ms - began.ms < 5000);
	text_fini(&got);
	(void)close(fd);
	end(&c);
}

static void one_pod_cannot_ask_about_all_its_ports(void **state)
{
	struct cluster c;

	begin(&c, 1);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	for (size_t i = 0; i < 17; i++) {
		CLEANUP(free_p) char *request = xfmt("GET /quiet?timeout=20ms&port=%zu HTTP/1.0\r\n\r\n", i + 1);
		int fd = client(&c, request);
		struct text got = { 0 };

		read_all(&c.loop, fd, &got);
		assert_non_null(strstr(text_str(&got), i < 16 ? " 202 " : " 429 "));
		text_fini(&got);
		(void)close(fd);
	}
	end(&c);
}

static void a_slip_in_a_hook_does_not_end_the_pod_early(void **state)
{
	struct cluster c;
	struct text got = { 0 };
	int fd;

	begin(&c, 0);
	fd = client(&c, "GET /quiet?timeout=soon&port=http HTTP/1.0\r\n\r\n");
	read_all(&c.loop, fd, &got);
	assert_non_null(strstr(text_str(&got), "timeout \"soon\" is not a duration"));
	assert_non_null(strstr(text_str(&got), "port \"http\" is not a number"));
	assert_non_null(strstr(text_str(&got), "is quiet on 1 of 1 nodes"));
	text_fini(&got);
	(void)close(fd);
	end(&c);
}

/* The end of a request is no response: a hook must not take it for one. */
static bool has_ended(int fd)
{
	char bytes[4096];
	ssize_t n;

	while ((n = read(fd, bytes, sizeof(bytes))) > 0)
		assert_null(memmem(bytes, (size_t)n, POD, strlen(POD)));
	return n == 0 || errno == ECONNRESET;
}

static void open_requests_end_with_the_daemon(void **state)
{
	struct cluster c;
	int fds[2];

	begin(&c, 1);
	set(&c.others, (struct backend_state){ .use = BACKEND_SERVES });
	fds[0] = client(&c, "GET /quiet HTTP/1.0\r\n\r\n");
	fds[1] = client(&c, "GET /node/quiet?at=" POD "&at=10.1.0.6:80 HTTP/1.0\r\n\r\n");
	run_for(&c, 100);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		assert_false(has_ended(fds[i]));
	end(&c);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++) {
		assert_true(has_ended(fds[i]));
		(void)close(fds[i]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_wait_ends_with_the_last_node),
		cmocka_unit_test(drained_counts_connections),
		cmocka_unit_test(after_its_time_it_says_who_is_missing),
		cmocka_unit_test(a_dead_node_holds_nobody_up),
		cmocka_unit_test(a_node_that_does_not_know_us_is_named),
		cmocka_unit_test(many_hooks_share_one_question),
		cmocka_unit_test(one_pod_cannot_take_all_places),
		cmocka_unit_test(a_cancelled_hook_ends_all_questions),
		cmocka_unit_test(old_answers_are_asked_for_again),
		cmocka_unit_test(a_node_that_accepts_but_says_nothing_is_given_up),
		cmocka_unit_test(no_node_is_given_up_because_this_one_stood_still),
		cmocka_unit_test(nodes_wait_for_a_free_descriptor),
		cmocka_unit_test(a_lost_node_is_missing_only_where_it_was_not_done),
		cmocka_unit_test(the_other_nodes_are_asked_when_they_are_known),
		cmocka_unit_test(nodes_that_were_not_asked_yet_do_not_count),
		cmocka_unit_test(a_hundred_pods_end_at_once),
		cmocka_unit_test(a_client_that_has_waited_is_let_go),
		cmocka_unit_test(one_pod_cannot_ask_about_all_its_ports),
		cmocka_unit_test(a_slip_in_a_hook_does_not_end_the_pod_early),
		cmocka_unit_test(open_requests_end_with_the_daemon),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
