/* What a pod's hook waits for, and what is reported if it does not protect the pod. */
#include "test/unit/support/cluster.h"

static int hook(struct cluster *c, const char *path)
{
	CLEANUP(free_p) char *request = xfmt("GET %s HTTP/1.0\r\nKubelet: yes\r\n\r\n", path);
	int fd = client(c, request);
	char byte;

	RUN_UNTIL(c, rollout_counts(c->rollout)->now || recv(fd, &byte, 1, MSG_PEEK) > 0);
	return fd;
}

static void expect(struct cluster *c, int fd, const char *words)
{
	struct text got = { 0 };

	RUN_UNTIL(c, !rollout_counts(c->rollout)->now);
	read_all(&c->loop, fd, &got);
	if (!strstr(text_str(&got), words))
		fail_msg("no \"%s\" in: %s", words, text_str(&got));
	text_fini(&got);
	(void)close(fd);
}

static void expect_warning(struct cluster *c, enum problem_kind kind, const char *words)
{
	RUN_UNTIL(c, c->problems.counts[kind]);
	if (!strstr(text_str(&c->log), words) ||
	    !strstr(text_str(&c->log), c->host_network ? "hooks: the hook of " : "service=default/web: the hook of "))
		fail_msg("no \"%s\" in: %s", words, text_str(&c->log));
	text_fini(&c->log);
}

static void nodes_are_asked_when_the_pod_has_left_and_answer_when_they_have_heard_it(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.fate = FATE_READY;
	c.behind = true;
	c.version = c.mine.now.version = c.others.now.version = 7;
	fd = hook(&c, "/quiet?timeout=1m");
	run_for(&c, 200);
	assert_int_equal(c.requests, 0);
	c.fate = FATE_LEAVES;
	c.version = 9;
	set(&c.mine, (struct backend_state){ .version = 9 });
	set(&c.others, (struct backend_state){ .version = 8 });
	RUN_UNTIL(&c, c.others.looks);
	run_for(&c, 200);
	assert_int_equal(rollout_counts(c.rollout)->now, 1);
	set(&c.others, (struct backend_state){ .version = 9 });
	expect(&c, fd, POD " is quiet on 2 of 2 nodes\n");
	assert_int_equal(c.log.n, 0);
	end(&c);
}

static void a_pod_that_is_not_deleted_ends_early_unless_this_node_is_late(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.fate = FATE_READY;
	c.behind = true;
	fd = hook(&c, "/drained?timeout=1h&at-least=2s");
	run_for(&c, 5300);
	assert_int_equal(rollout_counts(c.rollout)->now, 1);
	c.behind = false;
	expect(&c, fd, "its pod is not being deleted");
	expect_warning(&c, PROBLEM_HOOK_IN_USE, "ended early");
	end(&c);
}

static void a_pod_that_is_not_ready_is_quiet(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.fate = FATE_UNREADY;
	expect(&c, hook(&c, "/quiet?timeout=1h"), " is quiet on 2 of 2 nodes\n");
	end(&c);
}

static void the_last_local_pod_still_waits_for_other_nodes(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.fate = FATE_LAST_HERE;
	c.mine.now.use = c.others.now.use = BACKEND_SERVES;
	fd = hook(&c, "/quiet?timeout=1h&at-least=5s");
	run_for(&c, 5300);
	assert_int_equal(rollout_counts(c.rollout)->now, 1);
	set(&c.others, (struct backend_state){ 0 });
	expect(&c, fd, "traffic policy Local");
	assert_int_equal(c.log.n, 0); /* at-least says that this is expected */
	end(&c);
}

static void at_least_holds_a_quiet_pod(void **state)
{
	const struct mono began = mono_now();
	struct cluster c;

	begin(&c, 1);
	expect(&c, hook(&c, "/quiet?at-least=0.7"), " 200 OK");
	assert_true(mono_now().ms - began.ms >= 700);
	assert_int_equal(c.log.n, 0);
	end(&c);
}

static void each_mistake_is_named_and_waits_all_the_same(void **state)
{
	static const struct {
		const char *path, *words;
		bool host_network;
	} rows[] = {
		{ "/quite", "the path \"/quite\" is neither", false },
		{ "/quiet?port=%0A%1B%22%25s%FF", "port \"%0A%1B%22%25s%FF\" is not", false },
		{ "/0123456789012345678901234567890123456789", "\"/0123456789012345678901234567890\"… is", false },
		{ "/quiet?timout=5s", "\"timout\" is none of", false },
		{ "/quiet?timeout", "\"timeout\" is none of", false },
		{ "/quiet?at-least=10sec", "at-least \"10sec\" is not a duration", false },
		{ "/quiet?at-least=20ms&timeout=10ms", "timeout is shorter", false },
		{ "/quiet?port=80", "as a backend at port 80", false },
		{ "/quiet", "hostNetwork needs ?port=", true },
		{ "/quiet?port=80", "at port 80 of the node", true },
	};
	struct cluster c;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		begin(&c, 1);
		c.listed_port = 8080;
		c.host_network = rows[i].host_network;
		expect(&c, hook(&c, rows[i].path), " is quiet on 2 of 2 nodes\n");
		expect_warning(&c, PROBLEM_HOOK_MISTAKE, rows[i].words);
		end(&c);
	}
}

static void a_wrong_port_with_host_network_waits_and_blames_no_service(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.listed_port = 8080;
	c.host_network = c.behind = true;
	c.fate = FATE_READY;
	fd = hook(&c, "/quiet?port=80&timeout=1h");
	run_for(&c, 5100);
	assert_int_equal(rollout_counts(c.rollout)->now, 1);
	c.behind = false;
	expect(&c, fd, "perhaps another one");
	assert_null(strstr(text_str(&c.log), "ended early"));
	expect_warning(&c, PROBLEM_HOOK_MISTAKE, "port 80");
	end(&c);
}

static void a_hook_waits_for_a_new_list_of_nodes(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.old_nodes = true;
	fd = hook(&c, "/quiet?timeout=1h");
	run_for(&c, 200);
	c.n_nodes = 2;
	c.old_nodes = false;
	expect(&c, fd, " is quiet on 3 of 3 nodes\n");
	end(&c);
}

static void a_time_out_is_a_problem_for_a_while(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.others.now.use = BACKEND_SERVES;
	expect(&c, hook(&c, "/quiet?timeout=100ms"), " 202 ");
	expect_warning(&c, PROBLEM_HOOK_TIMED_OUT, "timed out after ");
	assert_string_equal(c.problems.open->object, "default/web");
	hook_problems_update(c.hook_problems, mono_after(mono_now(), HOOK_PROBLEM_MS));
	assert_null(c.problems.open);
	(void)close(hook(&c, "/quiet?timeout=1h"));
	expect_warning(&c, PROBLEM_HOOK_TIMED_OUT, "was cancelled after ");
	end(&c);
}

static void a_missing_node_is_a_problem_until_it_answers(void **state)
{
	struct cluster c;

	begin(&c, 1);
	c.strangers = true;
	expect(&c, hook(&c, "/quiet?timeout=1h"), " 202 ");
	expect_warning(&c, PROBLEM_HOOK_INCOMPLETE, "no answer from n2 (status 403: ");
	run_for(&c, 1200);
	assert_int_equal(c.problems.counts[PROBLEM_HOOK_NODE], 1);
	c.strangers = false;
	RUN_UNTIL(&c, !c.problems.counts[PROBLEM_HOOK_NODE]);
	end(&c);
}

static void a_hook_waits_until_sluice_knows_its_pod(void **state)
{
	struct cluster c;
	int fd;

	begin(&c, 1);
	c.starting = true;
	fd = hook(&c, "/quiet?timeout=1h");
	run_for(&c, 100);
	c.starting = false;
	expect(&c, fd, POD " is quiet on 2 of 2 nodes\n");
	end(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nodes_are_asked_when_the_pod_has_left_and_answer_when_they_have_heard_it),
		cmocka_unit_test(a_pod_that_is_not_deleted_ends_early_unless_this_node_is_late),
		cmocka_unit_test(a_pod_that_is_not_ready_is_quiet),
		cmocka_unit_test(the_last_local_pod_still_waits_for_other_nodes),
		cmocka_unit_test(at_least_holds_a_quiet_pod),
		cmocka_unit_test(each_mistake_is_named_and_waits_all_the_same),
		cmocka_unit_test(a_wrong_port_with_host_network_waits_and_blames_no_service),
		cmocka_unit_test(a_hook_waits_for_a_new_list_of_nodes),
		cmocka_unit_test(a_time_out_is_a_problem_for_a_while),
		cmocka_unit_test(a_missing_node_is_a_problem_until_it_answers),
		cmocka_unit_test(a_hook_waits_until_sluice_knows_its_pod),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
