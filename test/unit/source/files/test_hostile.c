/* A directory with one good manifest among files from a faulty tool, a full disk or an attacker.
 * The good one is served, each bad one is reported in a line or a few, and nothing is lost. */
#include "test/unit/support/manifest_world.h"

#define MANY 10000

static char *repeated(const char *part, size_t times)
{
	struct text text = { 0 };

	for (size_t i = 0; i < times; i++)
		text_add(&text, "%s", part);
	return text.s;
}

static void put_repeated(const struct world *w, const char *rel, const char *head, const char *part, size_t times, const char *tail)
{
	CLEANUP(free_p) char *middle = repeated(part, times), *all = xfmt("%s%s%s", head, middle, tail);

	put(w, rel, all);
}

#define HEAD "apiVersion: v1\nkind: Service\nmetadata: {name: "
#define SPEC "}\nspec: {clusterIP: 10.0.0.9, ports: [{port: 80}]}\n"

static void put_rubbish(const struct world *w)
{
	put(w, "half.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: half}\nspec: {clusterIP: 10.0.0.9, por");
	put(w, "half.json", "{\"apiVersion\": \"v1\", \"kind\": \"Serv");
	put_repeated(w, "brackets.yaml", "", "[", 100000, "");
	put_repeated(w, "brackets.json", "", "[", 100000, "");
	put_repeated(w, "braces.yaml", "", "{a: ", 100000, "");
	put_repeated(w, "dashes.yaml", "", "- ", 100000, "");
	put(w, "laughs.yaml", "a: &a [x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b]\n"
			      "d: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: &e [*d,*d,*d,*d,*d,*d,*d,*d,*d]\nf: &f [*e,*e,*e,*e,*e,*e,*e,*e,*e]\n"
			      "g: &g [*f,*f,*f,*f,*f,*f,*f,*f,*f]\nh: &h [*g,*g,*g,*g,*g,*g,*g,*g,*g]\n");
	put(w, "loop.yaml", "a: &a [*a]\n");
	put(w, "twice.yaml", HEAD "twice, name: again" SPEC);
	put(w, "twice.json", "{\"kind\": \"Service\", \"kind\": \"Secret\"}");
	write_bytes(w, "utf8.yaml", HEAD "\xff\xfe" SPEC, strlen(HEAD "\xff\xfe" SPEC));
	write_bytes(w, "nul.yaml", "a: b\0c\n", 7);
	put_repeated(w, "name.yaml", HEAD, "n", 5000, SPEC);
	put_repeated(w, "label.yaml", HEAD "label, labels: {a: ", "l", 100000, "}" SPEC);
	put_repeated(w, "annotation.yaml", HEAD "annotated, annotations: {sluice/drain-limit: ", "9", 100000, "h}" SPEC);
	put(w, "port.yaml", HEAD "port}\nspec: {clusterIP: 10.0.0.9, ports: [{port: 99999999999999999999}]}\n");
	put(w, "mixed.yaml", "apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\naddressType: IPv4\n"
			     "metadata: {name: mixed, labels: {kubernetes.io/service-name: web}}\n"
			     "endpoints: [{addresses: [10.1.0.1]}, {addresses: ['fd00::1']}]\n");
	put(w, "families.yaml", HEAD "families}\nspec: {clusterIPs: [10.0.0.9, 10.0.0.8], ports: [{port: 80}]}\n");
}

static void among_rubbish_the_good_is_served(void **state)
{
	static const char *const bad[] = { "half.yaml:", "half.json:", "brackets.yaml:", "brackets.json:", "braces.yaml:", "dashes.yaml:", "laughs.yaml:",
					   "loop.yaml:", "twice.yaml:", "twice.json:", "utf8.yaml:", "nul.yaml:", "name.yaml:", "annotation.yaml:",
					   "port.yaml:", "mixed.yaml:", "families.yaml:" };
	struct world *w = *state;

	put(w, "good.yaml", SVC("good", "10.0.0.1"));
	put_rubbish(w);
	once(w);
	assert_true(shows(w, "annotated=10.0.0.9 families? good=10.0.0.1 label=10.0.0.9 mixed? "));
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		if (times_said(w, bad[i]) != 1)
			fail_msg("%s is said %zu times:\n%s", bad[i], times_said(w, bad[i]), text_str(&w->reports));
	for (const char *line = text_str(&w->reports); *line; line += strcspn(line, "\n") + 1)
		assert_in_range(strcspn(line, "\n"), 1, 600);
}

/* The bad files appear while the good one is served; the source must not withdraw anything. */
static void rubbish_takes_nothing_away(void **state)
{
	struct world *w = *state;

	put(w, "good.yaml", SVC("good", "10.0.0.1"));
	put(w, "half.yaml", SVC("half", "10.0.0.2"));
	put(w, "utf8.yaml", SVC("utf", "10.0.0.3"));
	start(w);
	put_rubbish(w);
	await_said(w, "utf8.yaml:");
	await(w, "annotated=10.0.0.9 families? good=10.0.0.1 half=10.0.0.2 label=10.0.0.9 mixed? utf=10.0.0.3 ");
	assert_int_equal(w->n_gone, 0);
}

/* A file larger than any manifest may be is refused for its size, whatever it contains. */
static void a_hundred_megabytes_are_refused(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *path = at(w, "big.yaml"), *part = xzalloc(1 << 20);
	CLEANUP(close_p) int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);

	for (size_t i = 0; i < 1 << 20; i++)
		part[i] = (char)(i * 2654435761u >> 13);
	for (int i = 0; i < 100; i++)
		assert_int_equal(write(fd, part, 1 << 20), 1 << 20);
	put(w, "good.yaml", SVC("good", "10.0.0.1"));
	once(w);
	assert_true(shows(w, "good=10.0.0.1 "));
	assert_int_equal(times_said(w, "big.yaml"), 1);
	assert_int_equal(unlink(path), 0);
}

static void ten_thousand_tiny_files_are_read(void **state)
{
	struct world *w = *state;

	for (int i = 0; i < MANY; i++) {
		CLEANUP(free_p) char *name = xfmt("%05d.yaml", i);

		put(w, name, i % 3 ? "" : i % 2 ? "{}" : "a: [");
	}
	put(w, "good.yaml", SVC("good", "10.0.0.1"));
	once(w);
	assert_true(shows(w, "good=10.0.0.1 "));
	assert_int_equal(w->n_bursts, 1);
}

#define ODD "\033[2J\n\xc2\x9b\x9bä"
#define ODD_SHOWN "\\u001b[2J\\u000a\\u009b\\x9bä"

static void add_mistake(void *text, const struct source_mistake *mistake)
{
	text_add(text, "%s: %s;", mistake->place, mistake->what);
}

static void add_titles(void *text, const char *object, const char *ignored, const char *used)
{
	text_add(text, "%s %s;", ignored, used);
}

static void control_characters_in_names_are_escaped(void **state)
{
	struct world *w = *state;
	CLEANUP(text_fini) struct text shown = { 0 };
	struct view_source view;

	strcat(w->dir, ODD);
	assert_int_equal(mkdir(w->dir, 0755), 0);
	put(w, "a" ODD ".yaml", SVC("web", "10.0.0.1"));
	put(w, "copy" ODD ".yaml", SVC("web", "10.0.0.1"));
	put(w, "bad" ODD ".yaml", BAD_SVC("bad"));
	start(w);
	assert_true(said(w, "/m" ODD_SHOWN "/bad" ODD_SHOWN ".yaml:1:"));
	assert_true(said(w, "/copy" ODD_SHOWN ".yaml: Service default/web is also defined in "));
	w->source->v->mistakes(w->source, add_mistake, &shown);
	model_each_double(w->model, add_titles, &shown);
	w->source->v->state(w->source, &view);
	text_add(&shown, "%s", view.name);
	assert_non_null(strstr(text_str(&shown), "/bad" ODD_SHOWN ".yaml:1:"));
	assert_non_null(strstr(text_str(&shown), "copy" ODD_SHOWN ".yaml a" ODD_SHOWN ".yaml;"));
	assert_null(strpbrk(text_str(&shown), "\033\n\x9b"));
	remove_tree(w->dir);
	await_said(w, "/m" ODD_SHOWN ": cannot be read");
	assert_null(strpbrk(text_str(&w->reports), "\033\x9b"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		world_test(among_rubbish_the_good_is_served),
		world_test(rubbish_takes_nothing_away),
		world_test(control_characters_in_names_are_escaped),
		world_test(a_hundred_megabytes_are_refused),
		world_test(ten_thousand_tiny_files_are_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
