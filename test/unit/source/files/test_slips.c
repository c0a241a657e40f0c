/* What people do to manifests without wanting to delete a Service. */
#include "test/unit/support/manifest_world.h"

#define KIND(version, kind, name) "{apiVersion: " version ", kind: " kind ", metadata: {name: " name "}, spec: {clusterIP: 10.0.0.9, ports: [{port: 80}]}}\n"
#define SLICE_OF(version, label, name)                                                                                     \
	"{apiVersion: discovery.k8s.io/" version ", kind: EndpointSlice, metadata: {name: " name ", labels: {" label "}}, " \
	"addressType: IPv4, endpoints: [{addresses: [10.1.0.9]}]}\n"
#define LABEL "kubernetes.io/service-name"
#define BOTH SVC("web", "10.0.0.1") "---\n" SLICE("web-1", EP("10.1.0.1") EP("10.1.0.2"))

static void an_object_with_another_kind_version_or_label_stays(void **state)
{
	static const struct {
		const char *text, *said;
	} cases[] = {
		{ KIND("v1", "service", "web"), "Service default/web: kind must be Service, is \"service\"; "
			"its last good version stays in use" },
		{ KIND("v1", "LoadBalancer", "web"), "Service default/web: its kind is \"LoadBalancer\" now, not Service; "
			"its last good version stays in use" },
		{ KIND("v2", "Service", "web"), "Service default/web: apiVersion must be v1, is \"v2\"; its last good" },
		{ "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {clusterIp: 10.0.0.9, ports: [{port: 80}]}}\n",
		  "Service default/web: spec.clusterIp is ignored, there is no such field: did you mean clusterIP?" },
		{ "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}\n",
		  "Service default/web: it has no clusterIP" },
		{ SLICE_OF("v1beta2", LABEL ": web", "web-1"), "EndpointSlice default/web-1: apiVersion " },
		{ SLICE_OF("v1", LABEL ": wep", "web-1"), "EndpointSlice default/web-1: it belongs to Service wep now, which does not exist, and not to web;" },
		{ SLICE_OF("v1", "kubernetes.io/service-nam: web", "web-1"), "EndpointSlice default/web-1: no label kubernetes.io/service-name" },
	};
	struct world *w = *state;

	put(w, "a.yaml", BOTH);
	start(w);
	await(w, "web=10.0.0.1 web-1/2 ");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		bool slice = strstr(cases[i].text, "EndpointSlice");
		CLEANUP(free_p) char *text = xfmt("%s---\n%s", cases[i].text, slice ? SVC("web", "10.0.0.1") : SLICE("web-1", EP("10.1.0.1") EP("10.1.0.2")));

		put(w, "a.yaml", text);
		await_said(w, cases[i].said);
		(void)run_until(w, never, NULL, 50);
		assert_true(shows(w, "web=10.0.0.1 web-1/2 "));
		w->source->v->rescan(w->source);
		(void)run_until(w, never, NULL, 50);
		assert_true(shows(w, "web=10.0.0.1 web-1/2 "));
		assert_int_equal(times_said(w, cases[i].said), 1);
	}
	assert_int_equal(w->n_gone, 0);
	put(w, "a.yaml", "# deleted\n");
	await(w, "");
}

static void a_slice_that_loses_its_backends_by_a_misspelt_field_stays(void **state)
{
#define SLICE_WITH(endpoints, addresses, port)                                                                                                     \
	"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web-1, labels: {" LABEL ": web}}, addressType: IPv4, " endpoints \
	": [{" addresses ": [10.1.0.9]}], ports: [{" port ": 80}]}\n"
	static const struct {
		const char *text, *said;
	} cases[] = {
		{ SLICE_WITH("endpoint", "addresses", "port"), "endpoint is ignored, "
			"there is no such field: did you mean endpoints? Without it, backends are missing; "
			"its last good version stays in use\n" },
		{ SLICE_WITH("endpoints", "address", "port"), "did you mean addresses? Without it, backends are missing; "
			"its last good version stays in use\n" },
		{ SLICE_WITH("endpoints", "addresses", "prot"), "did you mean port? Without it, backends are missing; "
			"its last good version stays in use\n" },
	};
	struct world *w = *state;

	put(w, "service.yaml", SVC("web", "10.0.0.1"));
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		put(w, "slice.yaml", SLICE_WITH("endpoints", "addresses", "port"));
		if (i == 0)
			start(w);
		await(w, "web=10.0.0.1 web-1/1 ");
		put(w, "slice.yaml", cases[i].text);
		await_said(w, cases[i].said);
		(void)run_until(w, never, NULL, 50);
		assert_true(shows(w, "web=10.0.0.1 web-1/1 "));
	}
	put(w, "slice.yaml", "{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web-1, label: {}, labels: {" LABEL ": web}}, addressType: IPv4, endpoints: []}\n");
	await(w, "web=10.0.0.1 web-1/0 "); /* another mistake is not the reason */
}

/* A Deployment often has the name of its Service. */
static void a_deleted_service_goes_although_its_neighbour_has_its_name(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("web", "10.0.0.1"));
	start(w);
	await(w, "web=10.0.0.1 ");
	put(w, "a.yaml", KIND("apps/v1", "Deployment", "web") "---\n" SVC("web", "10.0.0.2"));
	await(w, "web=10.0.0.2 ");
	put(w, "a.yaml", KIND("apps/v1", "Deployment", "web"));
	await(w, "");
	assert_false(said(w, "warn"));
}

static void a_slice_moves_when_its_new_service_is_there(void **state)
{
	struct world *w = *state;

	put(w, "service.yaml", SVC("web", "10.0.0.1"));
	put(w, "slice.yaml", SLICE("web-1", EP("10.1.0.1") EP("10.1.0.2")));
	start(w);
	await(w, "web=10.0.0.1 web-1/2 ");
	put(w, "slice.yaml", SLICE_OF("v1", LABEL ": shop", "web-1"));
	await_said(w, "it belongs to Service shop now");
	assert_true(shows(w, "web=10.0.0.1 web-1/2 "));
	put(w, "service.yaml", SVC("shop", "10.0.0.1"));
	await(w, "shop=10.0.0.1 web-1/1 ");
	put(w, "service.yaml", SVC("web", "10.0.0.1")); /* both at once */
	put(w, "slice.yaml", SLICE("web-1", EP("10.1.0.1") EP("10.1.0.2")));
	await(w, "web=10.0.0.1 web-1/2 ");
	assert_int_equal(times_said(w, "warn"), 1);
}

/* A full disk leaves files like this. */
static void a_file_without_a_byte_is_doubted(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", BOTH);
	put(w, "b.yaml", SVC("b", "10.0.0.2"));
	start(w);
	await(w, "b=10.0.0.2 web=10.0.0.1 web-1/2 ");
	put(w, "a.yaml", "");
	await_said(w, "/m/a.yaml: has 0 bytes, which may be an accident; its last good version stays in use. To remove that, "
		"delete the file\n");
	put(w, "b.yaml", SVC("b", "10.0.0.3"));
	await(w, "b=10.0.0.3 web=10.0.0.1 web-1/2 ");
	w->source->v->rescan(w->source);
	(void)run_until(w, never, NULL, 100);
	assert_int_equal(times_said(w, "0 bytes"), 1);
	del(w, "a.yaml");
	await(w, "b=10.0.0.3 ");
	put(w, "b.yaml", "# nothing\n");
	await(w, "");
}

static void a_file_without_a_byte_at_the_start(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", "");
	start(w);
	assert_int_equal(w->partial, true); /* so what was served before is not withdrawn */
	assert_true(said(w, "/m/a.yaml: has 0 bytes"));
	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	await(w, "a=10.0.0.1 ");
	assert_int_equal(w->partial, false);
}

/* The folder below a mount is empty. */
static void a_directory_that_is_unmounted_keeps_its_services(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *away = xfmt("%s/away", w->top);

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	assert_int_equal(rename(w->dir, away), 0);
	assert_int_equal(mkdir(w->dir, 0755), 0);
	await_said(w, "/m: all files with objects are gone, as if it were not mounted; their definitions stay in use. SIGHUP confirms");
	(void)run_until(w, never, NULL, 1500);
	assert_true(shows(w, "a=10.0.0.1 b=10.0.0.2 "));
	assert_int_equal(rmdir(w->dir), 0);
	assert_int_equal(rename(away, w->dir), 0);
	put(w, "b.yaml", SVC("b", "10.0.0.3"));
	await(w, "a=10.0.0.1 b=10.0.0.3 ");
	del(w, "a.yaml"); /* believed again */
	await(w, "b=10.0.0.3 ");
	assert_int_equal(w->n_gone, 1);
	assert_int_equal(times_said(w, "are gone"), 1);
}

static void a_directory_that_is_emptied_waits_for_a_confirmation(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	del(w, "a.yaml");
	del(w, "b.yaml");
	await_said(w, "SIGHUP confirms");
	put(w, "c.yaml", SVC("c", "10.0.0.3") "---\n" SVC("b", "10.0.0.4"));
	await(w, "a=10.0.0.1 b=10.0.0.4 c=10.0.0.3 "); /* what is there now counts first */
	w->source->v->rescan(w->source);
	await(w, "b=10.0.0.4 c=10.0.0.3 ");
}

static void files_may_get_other_names_all_at_once(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	put(w, "b.yaml", SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	folder(w, "site");
	move(w, "a.yaml", "site/a.yaml");
	move(w, "b.yaml", "site/b.yaml");
	put(w, "site/b.yaml", SVC("b", "10.0.0.3"));
	await(w, "a=10.0.0.1 b=10.0.0.3 ");
	assert_false(said(w, "warn"));
	del(w, "site/b.yaml");
	await(w, "a=10.0.0.1 ");
}

static void most_files_gone_at_once_are_doubted_for_a_while(void **state)
{
	struct world *w = *state;
	size_t shown;

	for (int i = 0; i < 30; i++) {
		CLEANUP(free_p) char *name = xfmt("%d.yaml", i), *text = xfmt(SVC("s%d", "10.0.0.1"), i);

		put(w, name, text);
	}
	start(w);
	shown = w->n_known;
	assert_int_equal(shown, 30);
	for (int i = 0; i < 25; i++) {
		CLEANUP(free_p) char *name = xfmt("%d.yaml", i);

		del(w, name);
	}
	await_said(w, "/m: 25 of 30 objects are gone at once: keeping them for 60s in case that is a mistake.");
	(void)run_until(w, never, NULL, 1200);
	assert_int_equal(w->n_known, 30);
	w->source->v->rescan(w->source);
	await(w, "s25=10.0.0.1 s26=10.0.0.1 s27=10.0.0.1 s28=10.0.0.1 s29=10.0.0.1 ");
}

static void an_empty_directory_at_the_start_withdraws_nothing(void **state)
{
	struct world *w = *state;

	start(w);
	assert_int_equal(w->partial, true);
	assert_true(said(w, "/m: there is no manifest ("));
	w->source->v->rescan(w->source);
	(void)run_until(w, never, NULL, 200);
	assert_int_equal(w->partial, false);
	assert_int_equal(w->n_synced, 2);
}

static void a_backup_copy_does_not_replace_its_original(void **state)
{
	static const char *const copies[] = { "web-old.yaml", "a.yaml", "web.bak.yaml", "Copy of web.yaml" };
	struct world *w = *state;

	put(w, "web.yaml", SVC("web", "10.0.0.1"));
	start(w);
	await(w, "web=10.0.0.1 ");
	for (size_t i = 0; i < ARRAY_SIZE(copies); i++) {
		CLEANUP(free_p) char *line = xfmt("/m/%s: Service default/web is also defined in %s/web.yaml, which is used", copies[i], w->dir);

		put(w, copies[i], SVC("web", "10.0.0.1"));
		await_said(w, line);
	}
	put(w, "web.yaml", SVC("web", "10.0.0.2"));
	await(w, "web=10.0.0.2 ");
	put(w, "web-old.yaml", SVC("web", "10.0.0.3")); /* who edits the copy by mistake is told again */
	(void)run_until(w, never, NULL, 200);
	assert_true(shows(w, "web=10.0.0.2 "));
	assert_int_equal(times_said(w, "web-old.yaml: Service default/web is also defined in"), 2);
}

static void the_original_comes_first_after_a_restart(void **state)
{
	struct world *w = *state;

	put(w, "web-old.yaml", SVC("web", "10.0.0.1"));
	put(w, "web.old.yaml", SVC("web", "10.0.0.2"));
	put(w, "web.yaml", SVC("web", "10.0.0.3"));
	put(w, "web copy.yaml", SVC("web", "10.0.0.4"));
	put(w, "old-web.yaml", SVC("web", "10.0.0.5"));
	folder(w, "backup");
	put(w, "backup/web.yaml", SVC("web", "10.0.0.6"));
	once(w);
	assert_true(shows(w, "web=10.0.0.3 "));
}

static void a_file_with_line_ends_of_an_old_mac(void **state)
{
	struct world *w = *state;
	char text[] = SVC("a", "10.0.0.1") "---\nkind: Deployment\napiVersion: apps/v1\nspec: {a: 1, a: 2}\n";

	for (char *at = text; (at = strchr(at, '\n')); at++)
		*at = '\r';
	put(w, "a.yaml", text);
	once(w);
	assert_true(shows(w, "a=10.0.0.1 "));
}

static void a_directory_with_a_slash_at_its_end(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.x"));
	(void)strcat(w->dir, "//");
	once(w);
	w->dir[strlen(w->dir) - 2] = 0;
	assert_true(said(w, "/m/a.yaml:"));
	assert_false(said(w, "//a.yaml"));
}

/* A write through another link of the file causes an event only there. Network file systems cause none at all. */
static void changes_without_events_are_found(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *path = at(w, "a.yaml"), *link_path = at(w, "../other");

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	assert_int_equal(link(path, link_path), 0);
	w->walk_ms = 300;
	start(w);
	await(w, "a=10.0.0.1 ");
	put(w, "../other", SVC("a", "10.0.0.22"));
	await(w, "a=10.0.0.22 ");
	put(w, "../other", SVC("a", "10.0.0.3"));
	await(w, "a=10.0.0.3 ");
	assert_false(said(w, "warn"));
}

static void a_file_that_is_open_at_the_start_is_read_later(void **state)
{
	struct world *w = *state;
	CLEANUP(free_p) char *path = at(w, "a.yaml");
	int fd;

	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
	start(w);
	assert_true(shows(w, ""));
	assert_int_equal(w->partial, true);
	assert_true(said(w, "/m/a.yaml: another process has it open for writing"));
	assert_true(write(fd, "---\n" SVC("b", "10.0.0.2"), strlen("---\n" SVC("b", "10.0.0.2"))) > 0);
	assert_int_equal(close(fd), 0);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	assert_int_equal(w->partial, false);
}

static void a_flaw_costs_its_own_document_only(void **state)
{
	static const char *const flaws[] = {
		"{apiVersion: v1, ki",                                                                    /* it may be any object, so b stays */
		"apiVersion: v1\nkind: Service\nmetadata: {name: b}\nspec:\n\tclusterIP: 10.0.0.9\n",
		"apiVersion: v1\nkind: Service\nmetadata: {name: b}\nspec: {clusterIP: 10.0.0.9}\nspec: {}\n", /* this one has a name */
	};
	struct world *w = *state;

	put(w, "a.yaml", SVC("a", "10.0.0.1") "---\n" SVC("b", "10.0.0.2"));
	start(w);
	await(w, "a=10.0.0.1 b=10.0.0.2 ");
	for (size_t i = 0; i < ARRAY_SIZE(flaws); i++) {
		CLEANUP(free_p) char *text = xfmt("%s\n---\n{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {clusterIP: 10.0.1.%zu, ports: [{port: 80}]}}\n",
						  flaws[i], i);
		CLEANUP(free_p) char *want = xfmt("a=10.0.1.%zu b=10.0.0.2 ", i);

		put(w, "a.yaml", text);
		await(w, want);
		assert_int_equal(times_said(w, "warn"), i + 1);
	}
	assert_true(said(w, "/m/a.yaml:5:1: "));
	put(w, "a.yaml", "apiVersion: v1\nkind: List\nkind: List\nitems: []\n---\n" SVC("a", "10.0.2.1"));
	await(w, "a=10.0.2.1 b=10.0.0.2 ");
	put(w, "a.yaml", "apiVersion: v1\nkind: Endpoints\nkind: Endpoints\n---\n" SVC("a", "10.0.2.2"));
	await(w, "a=10.0.2.2 b=10.0.0.2 ");
	put(w, "a.yaml", SVC("a", "10.0.0.1") "---\n" BAD_SVC("b") "---\n[\n");
	await_said(w, "/m/a.yaml:3:97: Service default/b: spec.ports[0].port"); /* the line in the file, not in the document */
	assert_true(said(w, "/m/a.yaml:6:1: "));
	put(w, "a.yaml", SVC("a", "10.0.0.1"));
	await(w, "a=10.0.0.1 ");
	assert_true(said(w, "/m/a.yaml can be read again"));
}

static void neighbours_hold_nothing_back(void **state)
{
	struct world *w = *state;

	put(w, "shop.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop}\nspec: {replicas: 2}\nspec: {replicas: 3}\n---\n"
			    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: more}\nspec:\n  <<: *base\n---\n" SVC("shop", "10.0.0.1"));
	put(w, "kustomization.yaml", "resources: [shop.yaml]\n");
	put(w, "values.yaml", "# Helm\nreplicas: 3\nimage: {tag: latest}\n");
	put(w, "compose.yaml", "x-base: &base {restart: always}\nservices:\n  web:\n    <<: *base\n    image: nginx\n");
	put(w, "chart.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .Values.name }}\n  {{- end }}\n");
	start(w);
	assert_true(shows(w, "shop=10.0.0.1 "));
	assert_int_equal(w->partial, false);
	assert_false(said(w, "warn"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		world_test(an_object_with_another_kind_version_or_label_stays),
		world_test(a_slice_that_loses_its_backends_by_a_misspelt_field_stays),
		world_test(a_deleted_service_goes_although_its_neighbour_has_its_name),
		world_test(a_slice_moves_when_its_new_service_is_there),
		world_test(a_file_without_a_byte_is_doubted),
		world_test(a_file_without_a_byte_at_the_start),
		world_test(a_directory_that_is_unmounted_keeps_its_services),
		world_test(a_directory_that_is_emptied_waits_for_a_confirmation),
		world_test(files_may_get_other_names_all_at_once),
		world_test(most_files_gone_at_once_are_doubted_for_a_while),
		world_test(an_empty_directory_at_the_start_withdraws_nothing),
		world_test(a_backup_copy_does_not_replace_its_original),
		world_test(the_original_comes_first_after_a_restart), world_test(a_directory_with_a_slash_at_its_end),
		world_test(a_file_with_line_ends_of_an_old_mac),
		world_test(changes_without_events_are_found),
		world_test(a_file_that_is_open_at_the_start_is_read_later),
		world_test(a_flaw_costs_its_own_document_only),
		world_test(neighbours_hold_nothing_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
