/* Nodes that come, go or are crowded. */
#include "test/unit/support/cluster.h"
#include "test/unit/support/descriptors.h"

static void a_node_without_an_address_is_missing(void **state)
{
	struct cluster c;

	begin(&c, 2);
	c.n2_has_no_address = true;
	wait_for(&c, CONDITION_QUIET, 60000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_INCOMPLETE);
	assert_string_equal(text_str(&c.text), POD " is quiet on 2 of 3 nodes; no answer from n2 (its Node has no address)\n");
	end(&c);
}

static void a_node_that_fails_is_read_again(void **state)
{
	struct cluster c;

	for (int deleted = 0; deleted < 2; deleted++) {
		begin(&c, 2);
		c.n2_has_no_address = true;
		wait_for(&c, CONDITION_QUIET, 60000);
		RUN_UNTIL(&c, c.doubts);
		c.n2_has_no_address = c.n2_is_deleted = deleted;
		run_until_ended(&c);
		assert_int_equal(c.ended, WAIT_REACHED);
		assert_string_equal(text_str(&c.text), deleted ? POD " is quiet on 2 of 2 nodes\n" :
				    POD " is quiet on 3 of 3 nodes\n");
		end(&c);
	}
}

static void a_question_is_a_greeting_too(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.strangers = true;
	wait_for(&c, CONDITION_QUIET, 60000);
	RUN_UNTIL(&c, c.greetings);
	c.strangers = false;
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
}

/* Ten requests take longer than a node may refuse. */
static void a_node_is_waited_for_while_it_reads_our_node(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.reads_node = true;
	wait_for(&c, CONDITION_QUIET, 60000);
	RUN_UNTIL(&c, c.greetings == 10);
	c.reads_node = false;
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
}

/* As a pod can, if its node masquerades it. */
static void open_requests_from_a_nodes_address_do_not_keep_it_out(void **state)
{
	struct cluster c;
	int fds[120];

	begin(&c, 1);
	c.others.busy_port = 1;
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		fds[i] = client(&c, "GET /node/quiet?at=" POD ":1 HTTP/1.0\r\n\r\n");
	RUN_UNTIL(&c, c.requests == ARRAY_SIZE(fds));
	wait_for(&c, CONDITION_QUIET, 30000);
	run_until_ended(&c);
	assert_int_equal(c.ended, WAIT_REACHED);
	end(&c);
	for (size_t i = 0; i < ARRAY_SIZE(fds); i++)
		(void)close(fds[i]);
}

/* An older node refuses more than 100. */
static void many_long_waits_share_few_requests(void **state)
{
	struct wait_ask ask = { .at.ip = ip_of(POD), .timeout_ms = 60000, .ended = count_reached };
	struct cluster c;
	size_t before;

	begin(&c, 1);
	before = open_descriptors();
	c.others.now.use = BACKEND_SERVES;
	ask.ctx = &c;
	for (ask.at.port = 1; ask.at.port <= 120; ask.at.port++) {
		assert_non_null(rollout_wait(c.rollout, &ask));
		RUN_UNTIL(&c, c.requests >= ask.at.port);
	}
	RUN_UNTIL(&c, open_descriptors() - before < 2 * 60); /* both ends */
	set(&c.others, (struct backend_state){ 0 });
	RUN_UNTIL(&c, c.n_reached == 120);
	end(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_node_without_an_address_is_missing),
		cmocka_unit_test(a_node_that_fails_is_read_again),
		cmocka_unit_test(a_question_is_a_greeting_too),
		cmocka_unit_test(a_node_is_waited_for_while_it_reads_our_node),
		cmocka_unit_test(open_requests_from_a_nodes_address_do_not_keep_it_out),
		cmocka_unit_test(many_long_waits_share_few_requests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
