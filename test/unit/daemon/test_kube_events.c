/* A problem is posted once, not again while it lasts or soon after it. */
#include "test/unit/support/unit.h"

#include "base/text.h"
#include "core/model/model.h"
#include "daemon/kube_events.h"

#include <stdio.h>

static struct problems problems;
static struct kube_events events;
static struct model *model;
static struct text posted;

static void post(void *ctx, const char *service, const char *reason, const char *text)
{
	text_add(&posted, "%s %s;", service, reason);
}

static char names[51][8]; /* of nodes, in the order in which they speak */
#define N1 names[0]
#define N3 names[2]
#define N4 names[3]

static void add_endpoint_on(const char *node)
{
	struct change change = { .kind = CHANGE_SLICE, .slice = slice_new() };
	struct slice *slice = change.slice;

	slice->ns = slice->service = "a";
	slice->name = node;
	slice->endpoints = arena_dup(slice->arena, &(struct slice_endpoint){ .node = slice_number(node) },
				     sizeof(struct slice_endpoint));
	slice->n_endpoints = 1;
	(void)model_tell(model, NULL, &change);
	(void)model_update(model, NULL, NULL);
}

static int by_number(const void *a, const void *b)
{
	return (slice_number(a) > slice_number(b)) - (slice_number(a) < slice_number(b));
}

static int set_up(void **state)
{
	model = model_new();
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		(void)snprintf(names[i], sizeof(names[i]), "n%zu", i);
	qsort(names, ARRAY_SIZE(names), sizeof(names[0]), by_number);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		add_endpoint_on(names[i]);
	events = (struct kube_events){ .model = model, .node = N4, .post = post };
	problems_listen(&problems, (struct problem_listener){ kube_events_listen, &events });
	return 0;
}

static int clean_up(void **state)
{
	problems_fini(&problems);
	kube_events_fini(&events);
	model_free(model);
	text_fini(&posted);
	return 0;
}

/* One sync period, in which the object has n problems of this kind. */
static void expect(enum problem_kind kind, const char *object, int n, int64_t at_s, const char *wanted)
{
	const struct problem_check check = problems_check(&problems, "area", (struct mono){ at_s * 1000 });

	for (int i = 0; i < n; i++)
		(void)problem_raise(&check, kind, object, i ? "second" : "first", "text");
	problems_commit(&check);
	kube_events_update(&events, check.now);
	assert_string_equal(text_str(&posted), wanted);
	text_fini(&posted);
}

static void once_as_long_as_it_lasts(void **state)
{
	expect(PROBLEM_FOREIGN, "a/b", 2, 1, "a/b ForeignVirtualServer;");
	expect(PROBLEM_FOREIGN, "a/b", 2, 2000, "");
	expect(PROBLEM_FOREIGN, "a/b", 0, 2300, "");
	expect(PROBLEM_FOREIGN, "a/b", 1, 2500, "a/b ForeignVirtualServer;");
	expect(PROBLEM_FOREIGN, "a/b", 0, 2600, "");
	expect(PROBLEM_FOREIGN, "a/b", 1, 2700, ""); /* too soon */
	expect(PROBLEM_FOREIGN, "a/b", 1, 3100, "a/b ForeignVirtualServer;");
	expect(PROBLEM_FOREIGN, "a/b", 1, 4000, "");
	expect(PROBLEM_JOURNAL, "journal", 1, 4100, ""); /* it is no Service */
}

static void every_ten_minutes_if_it_comes_and_goes(void **state)
{
	for (int64_t s = 0; s < 3600; s += 300) {
		expect(PROBLEM_FOREIGN, "a/b", 1, s + 1, s % 600 ? "" : "a/b ForeignVirtualServer;");
		expect(PROBLEM_FOREIGN, "a/b", 0, s + 100, "");
	}
}

static void the_port_that_is_left_is_posted(void **state)
{
	static const char *const ports[] = { "80", "443" };

	events.node = N1;
	for (int64_t left = 0; left < 2; left++) {
		const struct problem_check check = problems_check(&problems, "area", (struct mono){ left * 1000000 + 1 });

		(void)problem_raise(&check, PROBLEM_UNREADY, "a/b", ports[left], "text");
		(void)problem_raise(&check, PROBLEM_UNREADY, "a/b", ports[!left], "text");
		problems_commit(&check);
		kube_events_update(&events, check.now);
		(void)problem_raise(&check, PROBLEM_UNREADY, "a/b", ports[0], "text");
		problems_commit(&check);
		kube_events_update(&events, mono_after(check.now, 30000));
		expect(PROBLEM_UNREADY, "a/b", 0, left * 1000 + 60, "a/b NoReadyEndpoint;");
	}
}

static void few_nodes_post_mistakes_in_a_service(void **state)
{
	static const enum problem_kind kinds[] = { PROBLEM_CONFLICT, PROBLEM_WEIGHTS, PROBLEM_LEFT_OUT, PROBLEM_NO_CLIENT };

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		CLEANUP(free_p) char *wanted = xfmt("a/b %s;", problem_info(kinds[i])->reason);
		const int64_t s = (int64_t)i * 1000;

		events.node = N4;
		expect(kinds[i], "a/b", 1, s + 1, "");
		expect(kinds[i], "a/b", 1, s + 900, "");
		events.node = N3;
		expect(kinds[i], "a/b", 1, s + 930, wanted);
	}
}

static void more_nodes_post_failures_that_last(void **state)
{
	static const enum problem_kind kinds[] = { PROBLEM_NONE_ANSWERS, PROBLEM_SOME_DO_NOT_ANSWER, PROBLEM_EJECTED };

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		CLEANUP(free_p) char *wanted = xfmt("a/b %s;", problem_info(kinds[i])->reason);
		const int64_t s = (int64_t)i * 10000;

		events.node = names[49];
		expect(kinds[i], "a/b", 1, s + 1, "");
		expect(kinds[i], "a/b", 1, s + 300, "");
		expect(kinds[i], "a/b", 1, s + 301, wanted);
		expect(kinds[i], "a/b", 0, s + 1000, "");
		events.node = names[50];
		expect(kinds[i], "a/b", 1, s + 1001, "");
		expect(kinds[i], "a/b", 1, s + 8000, "");
		expect(kinds[i], "a/b", 0, s + 8001, "");
		events.node = N1;
		expect(kinds[i], "a/b", 1, s + 8002, "");
		expect(kinds[i], "a/b", 1, s + 8003, wanted);
		expect(kinds[i], "a/b", 0, s + 9000, "");
	}
}

static void few_nodes_post_what_all_see(void **state)
{
	expect(PROBLEM_UNREADY, "a/b", 1, 1, "");
	expect(PROBLEM_UNREADY, "a/b", 1, 2, "");
	events.node = "absent";
	expect(PROBLEM_UNREADY, "a/b", 1, 3, "");
	expect(PROBLEM_UNREADY, "a/b", 0, 4, "");
	events.node = N3;
	expect(PROBLEM_UNREADY, "a/b", 1, 5, "");
	expect(PROBLEM_UNREADY, "a/b", 0, 6, ""); /* it was short */
	expect(PROBLEM_UNREADY, "a/b", 1, 7, "");
	expect(PROBLEM_UNREADY, "a/b", 1, 8, "a/b NoReadyEndpoint;");
	expect(PROBLEM_UNREADY, "a/b", 1, 9, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(once_as_long_as_it_lasts, set_up, clean_up),
		cmocka_unit_test_setup_teardown(every_ten_minutes_if_it_comes_and_goes, set_up, clean_up),
		cmocka_unit_test_setup_teardown(the_port_that_is_left_is_posted, set_up, clean_up),
		cmocka_unit_test_setup_teardown(few_nodes_post_mistakes_in_a_service, set_up, clean_up),
		cmocka_unit_test_setup_teardown(more_nodes_post_failures_that_last, set_up, clean_up),
		cmocka_unit_test_setup_teardown(few_nodes_post_what_all_see, set_up, clean_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
