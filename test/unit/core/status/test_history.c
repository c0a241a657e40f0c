/* The last changes of each Service: what is kept, and for how long. */
#include "core/status/history.h"
#include "core/status/view.h"
#include "test/unit/support/objects.h"

#include <stdio.h>
#include <sys/socket.h>

static struct history history;

static size_t count(const char *service)
{
	const struct recorded *of = history_find(&history, service);

	return of ? of->n : 0;
}

/* The newest record of a Service. */
static void expect(const char *service, size_t n, const char *text)
{
	const struct recorded *of = history_find(&history, service);
	CLEANUP(free_p) char *newest = of ? record_text(of->first->prev_of) : NULL;

	assert_int_equal(count(service), n);
	assert_string_equal(newest, text);
}

static void operations_of_one_kind_are_one_record(void **state)
{
	struct op op = { .kind = OP_RS_ADD, .vs = vs_of("10.96.0.10:80/tcp"), .rs = rs_of("10.1.0.5:8080") };

	history_op(&history, "default/web", &op, (struct mono){ 1000 });
	history_op(&history, "default/web", &op, (struct mono){ 1001 });
	history_op(&history, "default/web", &op, (struct mono){ 1002 });
	expect("default/web", 1, "10.96.0.10:80/tcp: backend 10.1.0.5:8080 and 2 more added");
	history_op(&history, "default/web", &op, (struct mono){ 3000 });
	expect("default/web", 2, "10.96.0.10:80/tcp: backend 10.1.0.5:8080 added");
	op.kind = OP_GUARD; /* a detail */
	history_op(&history, "default/web", &op, (struct mono){ 3000 });
	history_op(&history, NULL, &op, (struct mono){ 3000 });
	assert_int_equal(count("default/web"), 2);
	history_fini(&history);
}

static void objects_are_causes(void **state)
{
	struct slice *slice = a_slice("web-1", "web", AF_INET);
	struct change change = slice_change(slice);

	an_endpoint(slice, "10.1.0.5", "rs", NULL);
	an_endpoint(slice, "10.1.0.6", "", NULL);
	slice->triggered = 1767323045;
	change.version = 4711;
	history_object(&history, &change, (struct mono){ 1000 });
	expect("default/web", 1, "EndpointSlice web-1 (version 4711): 1 of 2 endpoints are ready");
	assert_int_equal(history_find(&history, "default/web")->first->origin_s, 1767323045);
	change.gone = true;
	history_object(&history, &change, (struct mono){ 9000 });
	expect("default/web", 2, "EndpointSlice web-1 was deleted");
	slice_free(slice);
	history_fini(&history);
}

/* A Service that changes all the time displaces no other, and all together have a limit. */
static void memory_is_bounded(void **state)
{
	char name[32];

	history_note(&history, "default/quiet", "once", (struct mono){ 0 });
	for (int i = 0; i < 2 * RECORDS_MAX; i++)
		history_note(&history, "default/busy", i % 2 ? "odd" : "even", (struct mono){ i });
	assert_int_equal(count("default/busy"), RECORDS_OF_SERVICE);
	assert_int_equal(count("default/quiet"), 1);
	for (int i = 0; i < 2 * RECORDS_MAX; i++) {
		(void)snprintf(name, sizeof(name), "default/s%d", i);
		history_note(&history, name, "new", (struct mono){ i });
	}
	assert_int_equal(history.n, RECORDS_MAX);
	assert_int_equal(history.services.n, RECORDS_MAX);
	assert_int_equal(count("default/quiet"), 0);
	assert_int_equal(count("default/s0"), 0);
	assert_int_equal(count(name), 1);
	history_fini(&history);
	assert_null(history.first);
}

static void the_latest_of_a_namespace_are_found_behind_others(void **state)
{
	struct arena *arena = arena_new();
	struct view_history view;
	char name[32];

	view = history_view(&history, "", false, (struct mono){ 0 }, arena);
	assert_int_equal(view.n_records, 0);
	history_note(&history, "shop/web", "old", (struct mono){ 0 });
	history_note(&history, RECORDS_OF_SLUICE, "of the node", (struct mono){ 1 });
	for (int i = 0; i < 2 * RECORDS_LATEST; i++) {
		(void)snprintf(name, sizeof(name), "shops/s%d", i);
		history_note(&history, name, "new", (struct mono){ 2 });
	}
	view = history_view(&history, "shop/", false, (struct mono){ 3 }, arena);
	assert_int_equal(view.n_records, 2);
	assert_null(view.records[0].service);
	assert_string_equal(view.records[1].service, "shop/web");
	view = history_view(&history, "", false, (struct mono){ 3 }, arena);
	assert_int_equal(view.n_records, RECORDS_LATEST);
	assert_string_equal(view.records[0].service, name);
	arena_free(arena);
	history_fini(&history);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(operations_of_one_kind_are_one_record), cmocka_unit_test(objects_are_causes), cmocka_unit_test(memory_is_bounded),
		cmocka_unit_test(the_latest_of_a_namespace_are_found_behind_others),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
