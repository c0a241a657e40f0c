/* The first line of `sluice status`. */
#include "core/status/summary.h"
#include "test/unit/support/unit.h"

#include "base/text.h"

static void check(const struct view *view, bool good, const char *line)
{
	struct text text = { 0 };

	assert_int_equal(summary_text(view, &text), good);
	assert_string_equal(text_str(&text), line);
	text_fini(&text);
}

static void the_source(void **state)
{
	struct view view = { .synced = true, .source = { .name = "API server https://a", .trouble_ms = -1 } };

	check(&view, true, "no problem is known");
	view.source.trouble_ms = 95000;
	check(&view, false, "no contact with the API server https://a for 95s");
	view.synced = false;
	check(&view, false, "no contact with the API server https://a for 95s; the Services are still being read, and the kernel is not changed before that is complete");
	view = (struct view){ .synced = true, .source = { .trouble_ms = 12000, .trouble = "API server https://a does not allow sluice to read services (403)" } };
	check(&view, false, "API server https://a does not allow sluice to read services (403) (for 12s)");
	view = (struct view){ .synced = true, .partial = true, .source.trouble_ms = -1 };
	check(&view, false, "part of the sources cannot be read");
}

static void the_first_problem_and_how_many_more(void **state)
{
	struct view_problem list[] = {
		{ .object = "a/web", .text = "it has no endpoints", .kind = PROBLEM_NO_ENDPOINT }, { PROBLEM_NO_ENDPOINT, "b/web", .text = "x" },
		{ PROBLEM_UNREADY, "b/web", .text = "y" }, { PROBLEM_CONFLICT, "c/web", .text = "z" }, { PROBLEM_CONFLICT, "d/web", .text = "z" },
	};
	struct view view = { .synced = true, .source.trouble_ms = -1, .problems = list, .n_problems = 1, .n_refusing = 1 };

	check(&view, false, "a/web: it has no endpoints");
	view.n_problems = 4;
	view.n_refusing = 2;
	check(&view, false, "a/web: it has no endpoints; 1 more Service refuses connections; 1 other problem");
	view.n_problems = 5;
	view.n_refusing = 3;
	check(&view, false, "a/web: it has no endpoints; 2 more Services refuse connections; 2 other problems");
	view.problems += 3;
	view.n_problems = 2;
	view.n_refusing = 0;
	check(&view, false, "c/web: z; 1 other problem");
	view.problems[0].age_ms = 3 * 3600000 + 1234;
	check(&view, false, "c/web: z (for 3h00m); 1 other problem");
}

static struct problems problems;
static struct view shown;

/* Each in an area of its own. */
static void add(enum problem_kind kind, const char *object, const char *text, const char *advice, int64_t at_ms)
{
	const struct problem_check check = problems_check(&problems, text, (struct mono){ at_ms });

	problem_advise(problem_raise(&check, kind, object, NULL, "%s", text), advice);
	problems_commit(&check);
}

static const struct view *show(const char *service)
{
	arena_free(shown.arena);
	shown = (struct view){ .arena = arena_new(), .synced = true, .source.trouble_ms = -1 };
	view_set_problems(&shown, &problems, service, (struct mono){ 1000 });
	return &shown;
}

static int clean_up(void **state)
{
	problems_fini(&problems);
	arena_free(TAKE(shown.arena));
	return 0;
}

/* People who have just edited a file look at the first line, so it names the first mistake even if something is worse. */
static void a_mistake_in_a_file_is_always_named(void **state)
{
	add(PROBLEM_FILE, "d/web", "/m/d.yaml:1:2: x; its earlier version stays in use", NULL, 0);
	check(show(NULL), false, "d/web: /m/d.yaml:1:2: x; its earlier version stays in use");
	add(PROBLEM_NO_ENDPOINT, "a/web", "it has no endpoints", NULL, 0);
	add(PROBLEM_PARTLY_UNREAD, "b/web", "the Service or one of its EndpointSlices cannot be read", NULL, 0);
	add(PROBLEM_OLD_SCHEDULER, "c/web", "z", NULL, 0);
	add(PROBLEM_FILE, "b/web", "/m/b.yaml:1:2: y", NULL, 0);
	check(show(NULL), false, "a/web: it has no endpoints; b/web: /m/b.yaml:1:2: y; 2 other problems");
	assert_int_equal(shown.n_problems, 4); /* the mistake in b/web is why it cannot be read */
	assert_string_equal(shown.problems[2].text, "/m/d.yaml:1:2: x; its earlier version stays in use");
	assert_string_equal(shown.problems[3].object, "c/web");
	check(show("c/web"), false, "c/web: z");
}

/* If the node drops all packets, no Service works. A warning is no problem, so the verdict stays good. */
static void the_node_comes_first(void **state)
{
	add(PROBLEM_NODE_WARNING, "bridge cni0", "a hangs", "do b", 0);
	check(show(NULL), true, "no problem is known; warning: bridge cni0: a hangs; to fix it: do b");
	add(PROBLEM_NODE_WARNING, "kube-proxy", "runs", "stop it", 0);
	add(PROBLEM_NODE, "ip filter INPUT", "drops everything", "accept it", 0);
	add(PROBLEM_NO_ENDPOINT, "a/web", "it has no endpoints", NULL, 500);
	check(show("a/web"), false, "ip filter INPUT: drops everything; 1 Service refuses connections; "
				    "warning: bridge cni0: a hangs; to fix it: do b; 1 more: `sluice doctor`");
	assert_string_equal(shown.problems[0].advice, "accept it");
}

/* It is why Services with a single pod fail. */
static void a_dead_node_comes_before_its_effects(void **state)
{
	add(PROBLEM_DEAD_NODE, "cluster", "node n2 does not answer", NULL, 0);
	add(PROBLEM_NONE_ANSWERS, "a/web", "no backend works", NULL, 500);
	check(show(NULL), false, "cluster: node n2 does not answer; 1 Service refuses connections");
}

/* The old ones are probably known. */
static void the_newest_comes_first(void **state)
{
	add(PROBLEM_NO_ENDPOINT, "a/old", "x", NULL, 0);
	add(PROBLEM_NO_ENDPOINT, "b/new", "y", NULL, 700);
	add(PROBLEM_CONFLICT, "a/newest", "z", NULL, 900);
	check(show(NULL), false, "b/new: y; 1 more Service refuses connections; 1 other problem");
	assert_int_equal(shown.problems[0].age_ms, 300);
}

static void a_plan_lists_warnings_too(void **state)
{
	add(PROBLEM_NODE_WARNING, "timeouts", "x", NULL, 0);
	assert_int_equal(show(NULL)->n_problems, 0);
	shown.lists_all = true;
	view_set_problems(&shown, &problems, NULL, (struct mono){ 1000 });
	assert_int_equal(shown.n_problems, 1);
	assert_string_equal(shown.problems[0].text, "x");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(the_source), cmocka_unit_test(the_first_problem_and_how_many_more),
					    cmocka_unit_test_teardown(a_mistake_in_a_file_is_always_named, clean_up),
					    cmocka_unit_test_teardown(a_dead_node_comes_before_its_effects, clean_up),
					    cmocka_unit_test_teardown(a_plan_lists_warnings_too, clean_up),
					    cmocka_unit_test_teardown(the_newest_comes_first, clean_up),
					    cmocka_unit_test_teardown(the_node_comes_first, clean_up) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
