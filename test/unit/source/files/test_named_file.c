/* A file that the operator names is read and followed, whatever its name. */
#include "test/unit/support/manifest_world.h"

#define JSON_SVC(name, ip)                                                                              \
	"{\n\t\"apiVersion\": \"v1\", \"kind\": \"Service\", \"metadata\": {\"name\": \"" name "\"},\n" \
	"\t\"spec\": {\"clusterIP\": \"" ip "\", \"ports\": [{\"port\": 80}]}\n}\n"
#define FLOW_SVC(name, ip) \
	"{apiVersion: v1, kind: Service, metadata: {name: " name "}, spec: {clusterIP: " ip ", ports: [{port: 80}]}}\n"

/* Starts the source with this path below the world's directory. */
static void start_at(struct world *w, const char *rel)
{
	const size_t n = strlen(w->dir);

	(void)snprintf(w->dir + n, sizeof(w->dir) - n, "/%s", rel);
	world_start(w);
	w->dir[n] = 0;
}

static void follow(struct world *w, const char *name)
{
	put(w, name, SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SVC("b", "10.0.0.9"));
	start_at(w, name);
	await(w, "a=10.0.0.1 ");
	put(w, name, SVC("a", "10.0.0.2"));
	await(w, "a=10.0.0.2 ");
	put(w, ".new", SVC("a", "10.0.0.3"));
	move(w, ".new", name);
	await(w, "a=10.0.0.3 ");
	del(w, name);
	await(w, "");
	put(w, name, SVC("a", "10.0.0.4"));
	await(w, "a=10.0.0.4 ");
	assert_false(said(w, "warn"));
}

static void a_file_without_an_ending_is_followed(void **state)
{
	follow(*state, "source");
}

static void a_hidden_file_is_followed(void **state)
{
	follow(*state, ".source.yaml");
}

static void a_link_without_an_ending_is_followed(void **state)
{
	struct world *w = *state;

	put(w, "one", SVC("a", "10.0.0.1"));
	ln(w, "one", "current");
	start_at(w, "current");
	await(w, "a=10.0.0.1 ");
	put(w, "one", SVC("a", "10.0.0.2"));
	await(w, "a=10.0.0.2 ");
	del(w, "one");
	await_said(w, "current: cannot be read");
	assert_true(shows(w, "a=10.0.0.2 "));
}

static void the_content_tells_json_from_yaml(void **state)
{
	struct world *w = *state;

	put(w, "source", JSON_SVC("a", "10.0.0.1") JSON_SVC("b", "10.0.0.2")); /* not YAML */
	start_at(w, "source");
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	put(w, "source", FLOW_SVC("a", "10.0.0.3")); /* not JSON */
	await(w, "a=10.0.0.3 ");
	put(w, "source", JSON_SVC("a", "10.0.0.4") "---\n" JSON_SVC("b", "10.0.0.5"));
	await(w, "a=10.0.0.4 b=10.0.0.5 ");
	assert_false(said(w, "warn"));
	put(w, "source", "{\"kind\": ");
	await_said(w, "warn");
	assert_true(shows(w, "a=10.0.0.4 b=10.0.0.5 "));
}

/* Nothing may be withdrawn before: it could be a directory that is not mounted yet. */
static void a_file_may_appear_after_the_start(void **state)
{
	struct world *w = *state;

	start_at(w, "late");
	await_said(w, "late: cannot be read");
	assert_int_equal(w->n_synced, 0);
	put(w, "late", SVC("a", "10.0.0.1"));
	await(w, "a=10.0.0.1 ");
	put(w, "late", SVC("a", "10.0.0.2"));
	await(w, "a=10.0.0.2 ");
}

static void a_directory_in_its_place_is_judged_by_names(void **state)
{
	struct world *w = *state;

	put(w, "source", SVC("a", "10.0.0.1"));
	folder(w, "new");
	put(w, "new/source", SVC("b", "10.0.0.2"));
	put(w, "new/.c.yaml", SVC("c", "10.0.0.3"));
	put(w, "new/d.yaml", SVC("d", "10.0.0.4"));
	start_at(w, "source");
	await(w, "a=10.0.0.1 ");
	del(w, "source");
	move(w, "new", "source");
	await(w, "d=10.0.0.4 ");
}

static void a_pipe_is_not_taken_for_an_empty_file(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *path = at(w, "pipe.yaml");

	assert_int_equal(mkfifo(path, 0600), 0);
	start_at(w, "pipe.yaml");
	await_said(w, "neither a directory nor a regular file");
	assert_int_equal(w->n_synced, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		world_test(a_file_without_an_ending_is_followed),  world_test(a_hidden_file_is_followed),
		world_test(a_link_without_an_ending_is_followed),  world_test(the_content_tells_json_from_yaml),
		world_test(a_file_may_appear_after_the_start),     world_test(a_directory_in_its_place_is_judged_by_names),
		world_test(a_pipe_is_not_taken_for_an_empty_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
