/* Named servers in the reconciler's answers: their list, their verdicts, and maintenance. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/status/search.h"
#include "core/status/standing.h"
#include "test/unit/support/turns.h"

#include <errno.h>
#include <sys/socket.h>

static struct fake_kernel *fake;
static struct reconcile *r;
static struct arena *arena;
static struct view *view;

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

static void tell(struct change change)
{
	tell_change(r, &change);
	turns(fake, r, 3000);
}

/* A slice with one endpoint, named after the Service and the address. name may be NULL. */
static struct slice *slice_with(const char *service, const char *ip, const char *name, const char *conditions)
{
	CLEANUP(free_p) char *slice_name = xfmt("%s-%s", service, ip);
	struct slice *slice = a_slice(slice_name, service, ip_of(ip).family);

	an_endpoint(slice, ip, conditions, NULL);
	slice->hostnames = arena_dup(slice->arena, &name, sizeof(name));
	return slice;
}

static void list(const char *service, const char *ip, const char *name, const char *conditions)
{
	tell(slice_change(slice_with(service, ip, name, conditions)));
}

/* The Service web has the dual-stack server web2, and admin has none. */
static int begin(void **state)
{
	struct reconcile_options options = { .sync_period_ms = 3600000, .clock = turns_clock };
	struct service *web = a_service("web", "10.96.0.10");

	options.facts = (struct facts_options){ .node = "n1", .sched = "rr", .from_files = true };
	options.facts.traffic = kernel_traffic_standard;
	options.facts.drain.tcp = true;
	options.facts.drain.limit_ms = LIMIT_NONE;
	options.clock_ctx = fake = fake_kernel_new();
	log_sink(ignore_line, NULL);
	arena = arena_new();
	r = reconcile_new(&options, fake_port(fake), NULL);
	web->cluster_ips[web->n_cluster_ips++] = ip_of("fd96::10");
	tell(service_change(web));
	tell(service_change(a_service("admin", "10.96.0.11")));
	reconcile_synced(r, false);
	list("web", "10.1.0.2", "web2", "rs");
	list("web", "fd00::2", "web2", "rs");
	return 0;
}

static int end(void **state)
{
	view_free(TAKE(view));
	arena_free(arena);
	reconcile_free(r);
	fake_kernel_free(fake);
	return 0;
}

static void connect_to(const char *vs_text)
{
	const struct vs_key vs = vs_of(vs_text);

	assert_int_equal(fake_connect(fake, vs_text, "client", &vs, NULL), FAKE_ACCEPTED);
}

/* Returns the number of its virtual servers, or an error. */
static int drain(const char *ip, const char *service, bool force)
{
	struct drain_order order = { .backends = { .v[0].at.ip = ip_of(ip), .n = 1 }, .force = force };
	struct err err;
	size_t n = 0;
	int rc;

	strcpy(order.backends.v[0].service, service);
	rc = reconcile_order(r, &order, &n, &err);
	turns(fake, r, 3000);
	return rc < 0 ? rc : (int)n;
}

static struct view_backend backend_at(const char *ip)
{
	return reconcile_backend(r, &(struct backend_query){ .backend.at.ip = ip_of(ip) }, arena);
}

/* Of the only drain of this address. */
static const struct view_server *verdict_of(const char *ip)
{
	const struct backend backend = { .at.ip = ip_of(ip) };

	view_free(view);
	view = reconcile_drains(r, &(struct drains_query){ .backend = &backend });
	assert_int_equal(view->n_drains, 1);
	return view->drains[0].server;
}

/* The rows of web's IPv4 address in `sluice status`. */
static void assert_rows(const char *expected)
{
	CLEANUP(text_fini) struct text text = { 0 };
	struct standing_words words;
	char at[IP_TEXT];

	view_free(view);
	view = reconcile_status(r, &(struct status_query){ .service = "default/web" });
	for (size_t i = 0; i < view->vss[0].n_rs; i++) {
		text_add(&text, "%s%s", i ? ", " : "", ip_format(&view->vss[0].rs[i].key.ip, at));
		if (standing_words(&view->vss[0].rs[i], &words)) {
			text_add(&text, " ");
			standing_add_line(&text, words.label, -1, text_str(&words.cause));
			text_fini(&words.cause);
		}
	}
	assert_string_equal(text_str(&text), expected);
}

/* Each as NAME/ADDRESSES/DUTY, with "?" if it may have a twin. */
static void assert_list(const char *service, const char *expected)
{
	const struct server_list all = reconcile_server_list(r, service, arena);
	CLEANUP(text_fini) struct text text = { 0 };

	for (size_t i = 0; i < all.n; i++) {
		const struct listed_server *s = &all.servers[i];

		text_add(&text, "%s%s/%zu/%s%s", i ? " " : "", s->addresses->name ? s->addresses->name : "-", s->n_addresses,
			 WORD_OF(SERVER_DUTIES, s->duty), s->may_have_twin ? "?" : "");
	}
	assert_string_equal(text_str(&text), expected);
}

static void a_service_lists_each_server_once(void **state)
{
	struct slice *backup = slice_with("web", "10.1.0.9", NULL, "rs");

	backup->backup = true;
	tell(slice_change(backup));
	list("web", "10.1.0.10", "web10", "");
	list("admin", "10.1.0.2", NULL, "rs");
	assert_list("default/web", "web2/2/regular web10/1/maintenance -/1/backup");
	assert_list("default/admin", "web2/2/regular");
	assert_list("default/none", "");
	assert_int_equal(reconcile_server_list(r, NULL, arena).n, 2);
	list("web", "fd00::9", NULL, "rs");
	assert_list("default/web", "web2/2/regular web10/1/maintenance? -/1/backup? -/1/regular?");
}

static void half_a_server_may_not_be_stopped(void **state)
{
	assert_int_equal(drain("10.1.0.2", "", true), 1);
	assert_int_equal(verdict_of("10.1.0.2")->progress.hold, HOLD_IN_SERVICE);
	assert_int_equal(verdict_of("10.1.0.2")->use.rs.ip.family, AF_INET6);
	assert_string_equal(backend_at("10.1.0.2").other_family.name, "web2");
	assert_int_equal(drain("fd00::2", "", true), 1);
	assert_int_equal(verdict_of("10.1.0.2")->progress.hold, HOLD_NONE);
	assert_string_equal(verdict_of("fd00::2")->name, "web2");
	assert_null(backend_at("10.1.0.2").other_family.service);
}

static void the_verdict_names_the_service_and_counts_now(void **state)
{
	list("web", "10.1.0.3", NULL, "rs");
	list("admin", "10.1.0.3", NULL, "rs");
	assert_int_equal(drain("10.1.0.3", "default/web", false), 1);
	connect_to("10.96.0.11:80/tcp");
	assert_string_equal(verdict_of("10.1.0.3")->use.service, "default/admin");
	assert_false(verdict_of("10.1.0.3")->use.more_services);
	assert_int_equal(verdict_of("10.1.0.3")->progress.open, 1);
}

static void a_server_in_maintenance_is_known_without_the_kernel(void **state)
{
	const struct view_vs *found[2];
	size_t n;

	list("web", "10.1.0.1", "web1", "");
	list("web", "10.1.0.3", NULL, "");
	assert_rows("10.1.0.1 in maintenance, 10.1.0.2");
	assert_int_equal(view->n_problems, 0);
	assert_null(view->warning);
	assert_int_equal(search(view, &(struct search){ .words = "WEB1", .most = 2 }, found, &n), 1);
	assert_true(backend_at("10.1.0.1").known && backend_at("10.1.0.1").drained);
	assert_false(backend_at("10.1.0.3").known);
	assert_int_equal(drain("10.1.0.1", "default/admin", false), -ENOENT);
	assert_int_equal(drain("10.1.0.1", "", false), 1);
	assert_rows("10.1.0.1 drained by operator: in maintenance, 10.1.0.2");
}

static void a_drain_says_that_it_is_for_maintenance(void **state)
{
	connect_to("10.96.0.10:80/tcp");
	list("web", "10.1.0.2", "web2", "");
	assert_rows("10.1.0.2 draining: in maintenance; 1 connection is open");
	assert_true(view->drains[0].maintenance);
	assert_string_equal(view->drains[0].name, "web2");
	assert_false(backend_at("10.1.0.2").drained);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_service_lists_each_server_once, begin, end),
		cmocka_unit_test_setup_teardown(half_a_server_may_not_be_stopped, begin, end),
		cmocka_unit_test_setup_teardown(the_verdict_names_the_service_and_counts_now, begin, end),
		cmocka_unit_test_setup_teardown(a_server_in_maintenance_is_known_without_the_kernel, begin, end),
		cmocka_unit_test_setup_teardown(a_drain_says_that_it_is_for_maintenance, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
