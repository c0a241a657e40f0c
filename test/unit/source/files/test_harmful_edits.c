/* Edits that would take a running virtual server, or cut its connections, are mistakes. Moves still work. */
#include "test/unit/support/manifest_restarts.h"

#define HEAD "apiVersion: sluice/v1\nservices:\n"
#define ENTRY(name, keys) "  " name ": {address: 10.0.0.1, servers: 10.1.0.5, " keys "}\n"
#define FILE_OF(name, keys) HEAD ENTRY(name, keys)
#define WEB FILE_OF("web", "ports: 80")
#define STAGING FILE_OF("staging", "ports: 80")
#define ALL "ports: all, persistence: 1m"

static void count(void *n, const struct source_mistake *mistake)
{
	*(size_t *)n += mistake->kind == PROBLEM_FILE;
}

/* state: each Service with its ports, and its number of slices. A mark and `all` have the port 0. */
static void expect(struct world *w, const char *state, bool has_mistake)
{
	CLEANUP(text_fini) struct text text = { 0 };
	size_t n_mistakes = 0;

	for (size_t i = 0; i < w->n_known; i++) {
		const struct service *s = w->known[i].service;

		text_add(&text, "%s%s", s && text.n ? " " : "", s ? s->name : "+");
		for (size_t k = 0; s && k < s->n_ports; k++)
			text_add(&text, ":%u", s->ports[k].port);
		if (s && s->role_ips)
			text_add(&text, s->n_marked ? "(mark)" : "(site)");
	}
	w->source->v->mistakes(w->source, count, &n_mistakes);
	if (strcmp(text_str(&text), state) != 0 || !n_mistakes == has_mistake || w->partial)
		fail_msg("not \"%s\" but \"%s\", with %zu mistakes\n%s", state, text_str(&text), n_mistakes,
			 text_str(&w->reports));
}

static void edit(struct world *w, const char *rel, const char *text)
{
	put(w, rel, text);
	reload(w);
}

static struct world *start_with(void **state, const char *text)
{
	struct world *w = *state;

	w->state_dir = w->top;
	put(w, "web.yaml", text);
	start(w);
	return w;
}

static void restart(struct world *w)
{
	stop(w);
	start(w);
}

static void a_new_file_takes_no_running_port(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "a.yaml", STAGING ENTRY("other", "ports: 81"));
	expect(w, "other:81+ web:80+", true);
	assert_true(said(w, "/m/a.yaml:3:3: Service default/staging: 10.0.0.1:80/tcp is in use by default/web, of web.yaml."));
	for (int i = 0; i < 2; i++) {
		restart(w);
		expect(w, "other:81+ web:80+", true);
	}
	del(w, "web.yaml");
	await(w, "other=10.0.0.1 other#1/1 staging=10.0.0.1 staging#1/1 ");
	expect(w, "other:81+ staging:80+", false);
}

static void nor_does_one_that_arrives_while_stopped(void **state)
{
	struct world *w = start_with(state, WEB);

	stop(w);
	put(w, "a.yaml", STAGING);
	put(w, "web.yaml", WEB "# edited too\n");
	start(w);
	expect(w, "web:80+", true);
}

static void nor_a_long_service_or_a_second_document(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "a.yaml", SVC("api", "10.0.0.1"));
	expect(w, "web:80+", true);
	del(w, "a.yaml");
	edit(w, "web.yaml", STAGING "---\n" WEB);
	expect(w, "web:80+", true);
}

static void a_mistake_does_not_free_a_port(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "web.yaml", "{");
	restart(w);
	edit(w, "a.yaml", STAGING);
	expect(w, "web:80+", true);
}

static void a_changed_service_keeps_its_version(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "a.yaml", FILE_OF("api", "ports: 81"));
	edit(w, "a.yaml", FILE_OF("api", "ports: [80, 82]"));
	expect(w, "api:81+ web:80+", true);
	restart(w);
	expect(w, "api:81+ web:80+", true);
	edit(w, "a.yaml", FILE_OF("renamed", "ports: [80, 81]"));
	expect(w, "api:81+ web:80+", true);
}

static void a_refused_edit_frees_no_port(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "api.yaml", FILE_OF("api", "ports: 81"));
	edit(w, "web.yaml", FILE_OF("web", "ports: 81"));
	edit(w, "a.yaml", STAGING);
	expect(w, "api:81+ web:80+", true);
	edit(w, "api.yaml", FILE_OF("api", "ports: [80, 81]"));
	restart(w);
	expect(w, "api:81+ web:80+", true);
	edit(w, "api.yaml", FILE_OF("api", "ports: 82"));
	expect(w, "api:82+ staging:80+ web:81+", false);
}

static void a_renamed_service_keeps_its_port(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "a.yaml", STAGING);
	edit(w, "web.yaml", FILE_OF("www", "ports: 80"));
	expect(w, "www:80+", true);
	stop(w);
	put(w, "web.yaml", WEB);
	start(w);
	expect(w, "web:80+", true);
}

/* As after an upgrade: both are served as before, and AddressConflict names the winner. */
static void claims_from_a_first_start_stay(void **state)
{
	struct world *w = *state;

	put(w, "a.yaml", FILE_OF("staging", "ports: [80, 81]"));
	(void)start_with(state, WEB);
	edit(w, "web.yaml", WEB "# edited\n");
	expect(w, "staging:80:81+ web:80+", false);
	edit(w, "web.yaml", "{");
	restart(w);
	expect(w, "staging:80:81+ web:80+", true);
}

static void one_port_is_allowed_beside_wide_ones(void **state)
{
	struct world *w = start_with(state, FILE_OF("web", ALL));

	edit(w, "a.yaml", FILE_OF("api", "firewall-mark: 7, ports: [80, 81]"));
	edit(w, "b.yaml", STAGING);
	expect(w, "api:0(mark)+ staging:80+ web:0+", false);
	edit(w, "c.yaml", FILE_OF("copy", "firewall-mark: 7, ports: 82"));
	expect(w, "api:0(mark)+ staging:80+ web:0+", true);
}

static void a_port_moves_in_any_order(void **state)
{
	struct world *w = start_with(state, FILE_OF("web", "ports: [80, 81]"));

	edit(w, "a.yaml", STAGING);
	put(w, "web.yaml", FILE_OF("web", "ports: 81"));
	await(w, "staging=10.0.0.1 staging#1/1 web=10.0.0.1 web#1/1 ");
	expect(w, "staging:80+ web:81+", false);
	edit(w, "a.yaml", FILE_OF("staging", "ports: 82"));
	edit(w, "web.yaml", WEB);
	expect(w, "staging:82+ web:80+", false);
	put(w, "a.yaml", STAGING);
	edit(w, "web.yaml", FILE_OF("web", "ports: 81"));
	expect(w, "staging:80+ web:81+", false);
}

static void two_files_swap_their_ports(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "a.yaml", FILE_OF("api", "ports: 81"));
	edit(w, "a.yaml", FILE_OF("api", "ports: 80"));
	restart(w);
	edit(w, "web.yaml", FILE_OF("web", "ports: 81"));
	expect(w, "api:80+ web:81+", false);
	stop(w);
	put(w, "a.yaml", FILE_OF("api2", "ports: 81"));
	put(w, "web.yaml", FILE_OF("web2", "ports: 80"));
	start(w);
	expect(w, "api2:81+ web2:80+", false);
}

static void files_and_services_are_renamed(void **state)
{
	struct world *w = start_with(state, WEB);

	move(w, "web.yaml", "a.yaml");
	reload(w);
	edit(w, "b.yaml", WEB);
	edit(w, "a.yaml", "# moved\n");
	assert_int_equal(w->n_gone, 0);
	expect(w, "web:80+", false);
	del(w, "b.yaml");
	edit(w, "c.yaml", STAGING);
	expect(w, "staging:80+", false);
	stop(w);
	del(w, "c.yaml");
	put(w, "d.yaml", WEB);
	start(w);
	expect(w, "web:80+", false);
}

static void single_ports_become_all_only_by_a_mark(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "web.yaml", FILE_OF("web", ALL));
	expect(w, "web:80+", true);
	assert_true(said(w, "Add a `firewall-mark` beside `ports` first"));
	edit(w, "web.yaml", FILE_OF("shop", ALL) ENTRY("api", "ports: 53/udp"));
	expect(w, "api:53+ web:80+", true);
	edit(w, "a.yaml", STAGING);
	expect(w, "api:53+ web:80+", true);
	del(w, "a.yaml");
	edit(w, "web.yaml", WEB ENTRY("rest", ALL));
	expect(w, "rest:0+ web:80+", false);
	edit(w, "web.yaml", WEB);
	del(w, "web.yaml");
	edit(w, "moved.yaml", FILE_OF("web", ALL));
	expect(w, "web:80+", true);
	edit(w, "moved.yaml", FILE_OF("web", "firewall-mark: 7, " ALL));
	edit(w, "moved.yaml", FILE_OF("web", ALL));
	expect(w, "web:0+", false);
}

static void a_site_mark_ends_only_by_an_own_one(void **state)
{
	static const char *const cuts[] = { WEB, FILE_OF("web", ALL), STAGING };
	struct world *w = start_with(state, FILE_OF("web", "firewall-mark: 7"));

	for (size_t i = 0; i < ARRAY_SIZE(cuts); i++) {
		edit(w, "web.yaml", cuts[i]);
		expect(w, "web:0(site)+", true);
	}
	edit(w, "web.yaml", FILE_OF("web", "firewall-mark: 7, ports: 80"));
	edit(w, "web.yaml", WEB);
	expect(w, "web:80+", false);
}

static void a_start_applies_an_edit_that_cuts(void **state)
{
	struct world *w = start_with(state, WEB);

	edit(w, "web.yaml", FILE_OF("web", ALL));
	restart(w);
	expect(w, "web:0+", false);
	edit(w, "web.yaml", WEB);
	stop(w);
	put(w, "web.yaml", FILE_OF("web", ALL));
	start(w);
	expect(w, "web:0+", false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		world_test(a_new_file_takes_no_running_port),
		world_test(nor_does_one_that_arrives_while_stopped),
		world_test(nor_a_long_service_or_a_second_document),
		world_test(a_mistake_does_not_free_a_port),
		world_test(a_changed_service_keeps_its_version),
		world_test(a_refused_edit_frees_no_port),
		world_test(a_renamed_service_keeps_its_port),
		world_test(claims_from_a_first_start_stay),
		world_test(one_port_is_allowed_beside_wide_ones),
		world_test(a_port_moves_in_any_order),
		world_test(two_files_swap_their_ports),
		world_test(files_and_services_are_renamed),
		world_test(single_ports_become_all_only_by_a_mark),
		world_test(a_site_mark_ends_only_by_an_own_one),
		world_test(a_start_applies_an_edit_that_cuts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
