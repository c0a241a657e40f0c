/* What `sluice status` says about mistakes in manifests, as long as they are there. */
#include "core/status/view.h"
#include "test/unit/support/manifest_world.h"

static void on_mistake(void *ctx, const struct source_mistake *mistake)
{
	const char *place = strchr(strstr(mistake->place, "manifests."), '/'); /* without the folder of this test */

	text_add(ctx, "%s %s: %s\n", mistake->service ? mistake->service : "-", place, mistake->what);
}

static bool mistakes_are(const struct world *w, const char *want)
{
	CLEANUP(text_fini) struct text text = { 0 };

	w->source->v->mistakes(w->source, on_mistake, &text);
	return strcmp(text_str(&text), want) == 0;
}

#define await_mistakes(w, want)                                                        \
	do {                                                                           \
		if (!run_until(w, mistakes_are, want, LIMIT_MS)) {                     \
			struct text text_ = { 0 };                                     \
			(w)->source->v->mistakes((w)->source, on_mistake, &text_);     \
			fail_msg("not\n%s\nbut\n%s", want, text_str(&text_));          \
		}                                                                      \
	} while (0)

#define PORT(name, port, protocol) \
	"{apiVersion: v1, kind: Service, metadata: {name: " name "}, spec: {clusterIP: 10.0.0.9, ports: [{port: " port ", protocol: " protocol "}]}}\n"

static void a_wrong_value_is_named_until_it_is_mended(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	start(w);
	await(w, "a=10.0.0.1 ");
	await_mistakes(w, "");
	put(w, "a.yaml", "# x\n" PORT("a", "80000", "TCP"));
	await_mistakes(w, "default/a /m/a.yaml:2:97: spec.ports[0].port must be a whole number from 1 to 65535, is 80000; "
		"its last good version stays in use\n");
	w->source->v->rescan(w->source); /* read again, but not logged again */
	(void)run_until(w, never, NULL, 100);
	assert_int_equal(times_said(w, "80000"), 1);
	await_mistakes(w, "default/a /m/a.yaml:2:97: spec.ports[0].port must be a whole number from 1 to 65535, is 80000; "
		"its last good version stays in use\n");
	put(w, "a.yaml", PORT("a", "80", "TPC"));
	await_mistakes(w, "default/a /m/a.yaml:1:111: spec.ports[0].protocol must be TCP, UDP or SCTP, is \"TPC\"; "
		"its last good version stays in use\n");
	assert_true(shows(w, "a=10.0.0.1 "));
	put(w, "a.yaml", PORT("a", "80", "TCP"));
	await_mistakes(w, "");
	assert_true(shows(w, "a=10.0.0.9 "));
}

static void count_mistake(void *ctx, const struct source_mistake *mistake)
{
	((size_t *)ctx)[mistake->kind == PROBLEM_NO_EFFECT]++;
}

static void warnings_leave_room_for_an_error(void **state)
{
	struct world *w = *state;
	CLEANUP(text_fini) struct text text = { 0 };
	size_t n[2] = { 0 };

	for (int i = 0; i < 30; i++)
		text_add(&text, SLICE("web-%d", EP("10.1.0.1, 10.1.0.2")) "---\n", i);
	text_add(&text, BAD_SVC("web"));
	put(w, "a.yaml", text_str(&text));
	start(w);
	await_said(w, "a.yaml: 20 more settings have no effect");
	assert_true(said(w, "is 70000"));
	w->source->v->mistakes(w->source, count_mistake, n);
	assert_int_equal(n[false], 1);
	assert_int_equal(n[true], 10);
}

static bool has_read(const struct world *w, const char *unused)
{
	struct view_source state;

	w->source->v->state(w->source, &state);
	return !state.reading;
}

/* `sluice reload` relies on it. */
static void mistakes_are_known_when_a_rescan_has_ended(void **state)
{
	struct world *w = *state;
	size_t n[2] = { 0 };

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	start(w);
	await(w, "a=10.0.0.1 ");
	put(w, "a.yaml", BAD_SVC("a"));
	w->source->v->rescan(w->source);
	assert_true(run_until(w, has_read, NULL, LIMIT_MS));
	w->source->v->mistakes(w->source, count_mistake, n);
	assert_int_equal(n[false], 1);
}

static void a_single_file_is_followed_without_its_neighbours(void **state)
{
	struct world *w = *state;
	const size_t n = strlen(w->dir);

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", BAD_SVC("b"));
	(void)snprintf(w->dir + n, sizeof(w->dir) - n, "/a.yaml");
	start(w);
	w->dir[n] = 0;
	await(w, "a=10.0.0.1 ");
	put(w, "c.yaml", SVC("c", "10.0.0.3"));
	put(w, "a.yaml", SVC("a", "10.0.0.2"));
	await(w, "a=10.0.0.2 ");
	await_mistakes(w, "");
}

static bool starts_slowly(const struct world *w, const char *arg)
{
	return w->known[0].service->slow_start_ms;
}

/* The object is used, but not as somebody meant it. */
static void a_misspelt_field_is_named(void **state)
{
#define MISSPELT(field, annotation) \
	"{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {" annotation "}}, spec: {clusterIP: 10.0.0.1, " field ", ports: [{port: 80}]}}\n"
	struct world *w = *state;

	put(w, "a.yaml", MISSPELT("loadBalancerSourceRange: [10.0.0.0/8]", ""));
	start(w);
	await(w, "a=10.0.0.1 ");
	await_mistakes(w, "default/a /m/a.yaml:1:124: spec.loadBalancerSourceRange is ignored, there is no such field: did you mean loadBalancerSourceRanges? "
			  "Without it, every client can connect\n");
	put(w, "a.yaml", MISSPELT("fieldOfTomorrow: 1", ""));
	await_mistakes(w, "");
	put(w, "a.yaml", MISSPELT("type: ClusterIP", "sluice/slow-start: 5"));
	assert_true(run_until(w, starts_slowly, NULL, LIMIT_MS));
	put(w, "a.yaml", MISSPELT("type: ClusterIP", "sluice/slow-start: five"));
	await_mistakes(w, "default/a /m/a.yaml:1:86: metadata.annotations.sluice/slow-start must be a duration from 1s to 24h, or none, "
			  "is \"five\": the earlier value stays in use\n");
	assert_int_equal(w->known[0].service->slow_start_ms, 5000);
}

static void a_slice_is_named_with_its_service(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SLICE("a-1", EP("10.1.0.1")));
	start(w);
	await(w, "a-1/1 ");
	put(w, "a.yaml", SLICE("a-1", EP("10.1.0.x")));
	await_said(w, "a.yaml:1:");
	assert_false(mistakes_are(w, ""));
	put(w, "a.yaml", "# deleted\n");
	await_mistakes(w, "");
}

static void files_that_cannot_be_read(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	put(w, "b.yaml", "apiVersion: v1\nkind Service\n");
	await_mistakes(w, "- /m/b.yaml:2:1: a colon is missing after the field's name; its last good version stays in use\n");
	put(w, "a.yaml", "");
	await_mistakes(w, "- /m/a.yaml: has 0 bytes, which may be an accident; its last good version stays in use. "
		"To remove that, delete the file\n"
			  "- /m/b.yaml:2:1: a colon is missing after the field's name; its last good version stays in use\n");
	del(w, "b.yaml");
	await_mistakes(w, "- /m/a.yaml: has 0 bytes, which may be an accident; its last good version stays in use. "
		"To remove that, delete the file\n");
	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	await_mistakes(w, "");
}

static void a_service_that_is_not_there_after_all(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SLICE("b-1", EP("10.1.0.1")));
	start(w);
	await(w, "a=10.0.0.1 b-1/1 ");
	put(w, "a.yaml", "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {ports: [{port: 80}]}}\n");
	await_mistakes(w, "default/a /m/a.yaml:1:60: it has no clusterIP, and there is no API server to assign one; "
		"its last good version stays in use. To remove "
			  "it, delete it from the file\n");
}

/* Who means it deletes the file: that is believed at once, also for the last one. */
static void the_only_file_is_deleted(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1") "---\n" SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	del(w, "a.yaml");
	await(w, "");
	await_mistakes(w, "");
	assert_false(said(w, "warn"));
}

/* One file may also vanish with its directory, which is no deletion. */
static void the_only_file_is_not_mounted(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *away = xfmt("%s/away", w->top);

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	start(w);
	await(w, "a=10.0.0.1 ");
	assert_int_equal(rename(w->dir, away), 0);
	assert_int_equal(mkdir(w->dir, 0755), 0);
	await_mistakes(w, "- /m: all files with objects are gone, as if it were not mounted; their definitions stay in use. SIGHUP confirms that they are deleted "
			  "(--mass-removal-brake)\n");
	assert_true(shows(w, "a=10.0.0.1 "));
	w->source->v->rescan(w->source);
	await(w, "");
	await_mistakes(w, "");
}

static void no_file_at_the_start(void **state)
{
	struct world *w = *state;

	start(w);
	await_mistakes(w, "- /m: there is no manifest (a file that ends in .yaml, .yml or .json). If it had some before this start, it may not be mounted, "
			  "so nothing is withdrawn until there is one. SIGHUP confirms that they are deleted\n");
	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	await_mistakes(w, "");
}

static void a_name_in_capitals(void **state)
{
	struct world *w = *state;

	put(w, "A.YAML", SVC("a", "10.0.0.1"));
	once(w);
	assert_true(shows(w, "a=10.0.0.1 "));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		world_test(a_wrong_value_is_named_until_it_is_mended), world_test(a_misspelt_field_is_named), world_test(a_slice_is_named_with_its_service),
		world_test(warnings_leave_room_for_an_error), world_test(mistakes_are_known_when_a_rescan_has_ended),
		world_test(a_single_file_is_followed_without_its_neighbours),
		world_test(files_that_cannot_be_read), world_test(a_service_that_is_not_there_after_all),
		world_test(the_only_file_is_deleted), world_test(the_only_file_is_not_mounted),
		world_test(no_file_at_the_start), world_test(a_name_in_capitals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
