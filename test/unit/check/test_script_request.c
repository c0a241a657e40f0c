/* What may name a script: in a file, in a cluster, and in a request to the runner. */
#include "check/script_request.h"
#include "test/unit/support/objects.h"

#include "base/text.h"
#include "decode/object/object.h"

#include <jansson.h>

#define SEEDS 20000
#define GOOD "db.root 2001:db8::1 5432"

static void a_check_holds_only_a_name(void **state)
{
	static const char *const wrong[] = {
		"script",       "script://",   "script:///bin/sh", "script://../sh", "script://..",
		"script://a/b", "script://a/", "script://a -p b",  "script://a;b",   "script:/bin/sh",
	};
	CLEANUP(free_p) char *too_long = xfmt("script://%064d", 0), *again = NULL;
	struct arena *arena = arena_new();
	struct check check = CHECK_STANDARD;

	for (size_t i = 0; i < ARRAY_SIZE(wrong); i++)
		assert_true(check_parse(wrong[i], arena, &check) < 0);
	assert_true(check_parse(too_long, arena, &check) < 0);
	assert_int_equal(check_parse("script://db.root:81", arena, &check), 0);
	again = check_format(&check);
	assert_string_equal(again, "script://db.root:81");
	arena_free(arena);
}

static void only_a_file_can_name_a_script(void **state)
{
	json_auto_t *json = json_pack("{s:s, s:s, s:{s:s, s:{s:s}}, s:{s:s, s:[{s:i}]}}", "apiVersion", "v1", "kind", "Service",
				      "metadata", "name", "a", "annotations", "sluice/health-check", "script://db", "spec",
				      "clusterIP", "10.0.0.1", "ports", "port", 80);
	struct object_error error;
	struct change change;

	assert_int_equal(kube_object_decode(json, &change, &error), OBJECT_OK);
	assert_int_equal(change.service->check.kind, CHECK_SCRIPT);
	change_fini(&change);
	assert_int_equal(kube_object_accept(json, &change, &error), OBJECT_OK);
	assert_int_equal(change.service->check.kind, CHECK_NONE);
	assert_non_null(strstr(change.service->wrong->what, "cannot name a script"));
	change_fini(&change);
}

static void a_damaged_request_never_leaves_the_folder(void **state)
{
	static const char bytes[] = "/. \n-+0a:\0\xff";
	struct script_request request;
	unsigned accepted = 0;

	assert_true(script_request_parse(GOOD, strlen(GOOD), &request));
	assert_string_equal(request.name, "db.root");
	assert_int_equal(request.server.port, 5432);
	assert_false(script_request_parse(GOOD "10", strlen(GOOD "10"), &request));
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		CLEANUP(free_p) char *again = NULL;
		char text[] = GOOD;
		unsigned random = seed;

		for (int i = 0; i < 2; i++) {
			const size_t at = (size_t)rand_r(&random) % strlen(GOOD);

			text[at] = bytes[(size_t)rand_r(&random) % sizeof(bytes)];
		}
		if (!script_request_parse(text, strlen(GOOD), &request))
			continue;
		accepted++;
		assert_true(*request.name != '.' && !strpbrk(request.name, "/ \n"));
		again = script_request_format(request.name, &request.server);
		assert_string_equal(again, text);
	}
	assert_in_range(accepted, 1, SEEDS / 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_check_holds_only_a_name),
		cmocka_unit_test(only_a_file_can_name_a_script),
		cmocka_unit_test(a_damaged_request_never_leaves_the_folder),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
