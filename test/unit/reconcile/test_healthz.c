/* What load balancers get from the health check ports, with a reconciler on the fake kernel. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "base/text.h"
#include "core/model/model.h"
#include "reconcile/health/detectors.h"
#include "serve/service_health.h"
#include "serve/metrics.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

struct world {
	struct fake_kernel *fake;
	struct reconcile *r;
};

static int setup(void **state)
{
	struct world *w = xzalloc(sizeof(*w));
	struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .drain = { .tcp = true, .limit_ms = LIMIT_NONE, .gone_limit_ms = 60000 },
			   .traffic = kernel_traffic_standard },
		.sync_period_ms = 30000,
		.clock = turns_clock,
	};

	options.clock_ctx = w->fake = fake_kernel_new();
	w->r = reconcile_new(&options, fake_port(w->fake), NULL);
	*state = w;
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	reconcile_free(w->r);
	fake_kernel_free(w->fake);
	free(w);
	return 0;
}

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

/* Runs all turns that are due within ms. */
static void run(struct world *w, int64_t ms)
{
	turns(w->fake, w->r, ms);
}

static void tell(struct world *w, struct change change)
{
	tell_change(w->r, &change);
}

static void tell_service(struct world *w, const char *name, const char *ip, uint16_t health_port)
{
	struct service *s = a_service(name, ip);

	s->health_port = health_port;
	tell(w, service_change(s));
}

static void tell_endpoint(struct world *w, const char *conditions)
{
	struct slice *slice = a_slice("web-1", "web", AF_INET);

	an_endpoint(slice, "10.1.0.5", conditions, "n1");
	an_endpoint(slice, "10.1.0.6", "rs", "n2");
	tell(w, slice_change(slice));
}

static void expect_web(const struct world *w, size_t ready)
{
	struct health_state state;

	reconcile_health(w->r, &state);
	assert_int_equal(state.list.n, 1);
	assert_string_equal(state.list.v[0].service, "default/web");
	assert_int_equal(state.list.v[0].port, 30100);
	assert_int_equal(state.list.v[0].ready[0], ready);
	assert_int_equal(state.list.v[0].ready[1], 0);
	assert_true(state.healthy);
	free(state.list.v);
}

/* The version changes only when the kernel has what the new answers promise, and only if an
 * answer changes. */
static void told_when_the_kernel_has_it(void **state)
{
	struct world *w = *state;
	uint64_t version = reconcile_health_version(w->r);

	tell_service(w, "web", "10.96.0.10", 30100);
	tell_endpoint(w, "rs");
	reconcile_synced(w->r, false);
	(void)reconcile_turn(w->r);
	assert_int_equal(reconcile_health_version(w->r), version);
	run(w, 100);
	assert_int_not_equal(reconcile_health_version(w->r), version);
	expect_web(w, 1);
	version = reconcile_health_version(w->r);
	tell_service(w, "other", "10.96.0.11", 0);
	run(w, 100);
	assert_int_equal(reconcile_health_version(w->r), version);
	tell_endpoint(w, "st");
	run(w, 100);
	assert_int_not_equal(reconcile_health_version(w->r), version);
	expect_web(w, 0);
}

/* Its outside clients are dropped then. */
static void a_local_backend_that_fails_is_told(void **state)
{
	struct world *w = *state;
	struct service *s = a_service("web", "10.96.0.10");
	const struct rs_key local = rs_of("10.1.0.5:8080");
	const struct ip balancer = ip_of("203.0.113.10");
	uint64_t version;

	s->health_port = 30100;
	s->external_local = true;
	s->lb_ips = arena_dup(s->arena, &balancer, sizeof(balancer));
	s->n_lb_ips = 1;
	tell(w, service_change(s));
	tell_endpoint(w, "rs");
	reconcile_synced(w->r, false);
	run(w, 100);
	for (size_t ready = 0; ready < 2; ready++) {
		version = reconcile_health_version(w->r);
		checks_result(reconcile_detectors(w->r), "default/web", &local, !ready);
		run(w, 100);
		assert_int_not_equal(reconcile_health_version(w->r), version);
		expect_web(w, ready);
	}
}

static void a_service_that_goes_is_told(void **state)
{
	struct world *w = *state;
	struct health_state health;
	uint64_t version;

	tell_service(w, "web", "10.96.0.10", 30100);
	reconcile_synced(w->r, false);
	run(w, 100);
	version = reconcile_health_version(w->r);
	tell(w, gone_change(CHANGE_SERVICE, "web"));
	run(w, 100);
	assert_int_not_equal(reconcile_health_version(w->r), version);
	reconcile_health(w->r, &health);
	assert_int_equal(health.list.n, 0);
	free(health.list.v);
}

/* The policy becomes Cluster, and Local again with the same port. */
static void a_port_that_goes_and_comes_back_is_told(void **state)
{
	struct world *w = *state;
	struct health_state health;

	tell_service(w, "web", "10.96.0.10", 30100);
	tell_endpoint(w, "rs");
	reconcile_synced(w->r, false);
	run(w, 100);
	expect_web(w, 1);
	tell_service(w, "web", "10.96.0.10", 0);
	run(w, 100);
	reconcile_health(w->r, &health);
	assert_int_equal(health.list.n, 0);
	free(health.list.v);
	tell_service(w, "web", "10.96.0.10", 30100);
	run(w, 100);
	expect_web(w, 1);
}

/* While the kernel cannot be read nothing is changed. After a minute load balancers should use
 * other nodes. */
static void who_is_behind_for_long_is_not_healthy(void **state)
{
	struct world *w = *state;

	log_sink(ignore_line, NULL);
	tell_service(w, "web", "10.96.0.10", 30100);
	reconcile_synced(w->r, false);
	fake_interrupt(w->fake, 1000000);
	run(w, 55000);
	assert_true(reconcile_healthy(w->r));
	run(w, 6000);
	assert_false(reconcile_healthy(w->r));
	fake_interrupt(w->fake, 0);
	run(w, 60000);
	assert_true(reconcile_healthy(w->r));
	expect_web(w, 0);
	log_sink(NULL, NULL);
}

static void a_node_that_is_to_go_is_not_eligible(void **state)
{
	struct world *w = *state;
	struct node *node = node_new();

	assert_true(reconcile_eligible(w->r)); /* there is no Node object */
	node->name = "n1";
	node->leaving = true;
	tell(w, (struct change){ .kind = CHANGE_NODE, .node = node });
	assert_false(reconcile_eligible(w->r));
}

static void tell_node(struct world *w, const char *name)
{
	struct node *node = node_new();

	node->name = name;
	tell(w, (struct change){ .kind = CHANGE_NODE, .node = node });
}

static void a_node_that_was_deleted_is_not_eligible(void **state)
{
	struct world *w = *state;

	tell_node(w, "n2");
	tell(w, (struct change){ .kind = CHANGE_NODE, .gone = true, .name = xstrdup("n2") });
	assert_true(reconcile_eligible(w->r)); /* another one */
	tell_node(w, "n1");
	assert_true(reconcile_eligible(w->r));
	tell(w, (struct change){ .kind = CHANGE_NODE, .gone = true, .name = xstrdup("n1") });
	assert_false(reconcile_eligible(w->r));
	tell_node(w, "n1");
	assert_true(reconcile_eligible(w->r));
}

/* Checks where health check ports are open, for these ranges of --nodeport-addresses and
 * "primary". The node's addresses come from its Node object. */
static void expect_ports(struct fake_kernel *fake, const char *ranges, bool primary, const char *expected)
{
	struct cidrs cidrs = { 0 };
	const struct facts_options options = {
		.node = "n1", .node_port_ranges = &cidrs, .node_port_primary = primary, .traffic = kernel_traffic_standard,
	};
	struct ip ips[] = { ip_of("198.51.100.1"), ip_of("192.0.2.1") }; /* the second one is not primary */
	struct model *model = model_new();
	struct node *node = node_new();
	struct text got = { 0 };
	struct facts facts;
	unsigned changes;
	char text[IP_TEXT];

	node->name = "n1";
	node->ips = ips;
	node->n_ips = ARRAY_SIZE(ips);
	tell_model(model, &(struct change){ .kind = CHANGE_NODE, .node = node });
	assert_int_equal(cidrs_parse(ranges, &cidrs, NULL), 0);
	facts_init(&facts, &options);
	assert_int_equal(facts_update(&facts, fake_port(fake), model, &changes, NULL), 0);
	for (size_t i = 0; i < facts.health_ports.list.n; i++)
		text_add(&got, " %s", ip_format(&facts.health_ports.list.v[i], text));
	if (strcmp(text_str(&got), expected) != 0)
		fail_msg("\"%s\"%s: open at%s, not%s", ranges, primary ? " and primary" : "", text_str(&got), expected);
	text_fini(&got);
	facts_fini(&facts);
	model_free(model);
	free(cidrs.list.v);
}

/* A load balancer uses its own address for health checks, which is not an address of the node.
 * Ranges that cover everything must not close the ports there. */
static void ranges_close_health_ports_only_where_they_restrict(void **state)
{
	static const char *const ips[] = { "198.51.100.1", "192.0.2.1", "2001:db8::1" };
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_SIZE(ips); i++) {
		struct ip ip = ip_of(ips[i]);

		assert_int_equal(fake_node_ip(w->fake, &ip, true), 0);
	}
	expect_ports(w->fake, "", false, " 0.0.0.0 ::");
	expect_ports(w->fake, "0.0.0.0/0", false, " 0.0.0.0 ::");
	expect_ports(w->fake, "0.0.0.0/0,::/0", false, " 0.0.0.0 ::");
	expect_ports(w->fake, "192.0.2.0/24", false, " 192.0.2.1 ::");
	expect_ports(w->fake, "192.0.2.0/24,0.0.0.0/0", false, " 0.0.0.0 ::");
	expect_ports(w->fake, "2001:db8:1::/48", false, " 0.0.0.0");
	expect_ports(w->fake, "", true, " 198.51.100.1");
	expect_ports(w->fake, "::/0", true, " 198.51.100.1 ::");
}

static void what_is_done_is_counted(void **state)
{
	struct metrics m = { 0 };
	struct world *w = *state;

	tell_service(w, "web", "10.96.0.10", 0);
	tell_endpoint(w, "rs");
	reconcile_synced(w->r, false);
	reconcile_measure(w->r, 0, &m);
	assert_int_equal(m.counters->slice_changes - m.counters->slices_done, 1);
	run(w, 1000);
	m = (struct metrics){ 0 };
	reconcile_measure(w->r, 10, &m);
	assert_int_equal(m.vss[VS_SERVING], 1);
	assert_int_equal(m.servers, 2);
	assert_int_equal(m.draining, 0);
	assert_int_equal(m.services.n, 0); /* without connections it is not in the list of most used Services */
	assert_int_equal(m.counters->ops[OP_RS_ADD][OP_DONE], 2);
	assert_int_equal(m.counters->slice_changes - m.counters->slices_done, 0);
	assert_true(m.counters->pass.sum > 0);
	free(m.services.v);
}

#define SERVICES 10000
#define BLOCKED_MS 100

/* Health checks are answered between two turns, so no turn may take long. The test runs until
 * everything is planned: after that the kernel gets 500 operations at a time. */
static void ten_thousand_services_keep_nobody_waiting(void **state)
{
	int64_t longest_us = 0, measured_us;
	struct world *w = *state;
	struct metrics m = { 0 };

	log_sink(ignore_line, NULL);
	for (int i = 0; i < SERVICES; i++) {
		CLEANUP(free_p) char *name = xfmt("s%d", i), *ip = xfmt("10.96.%d.%d", 1 + i / 250, 1 + i % 250);
		struct slice *slice = a_slice(name, name, AF_INET);

		an_endpoint(slice, "10.1.0.5", "rs", "n1");
		an_endpoint(slice, "10.1.0.6", "rs", "n2");
		tell_service(w, name, ip, 0);
		tell(w, slice_change(slice));
	}
	reconcile_synced(w->r, false);
	do {
		int64_t began_us = mono_cpu_us();

		(void)reconcile_turn(w->r);
		if (mono_cpu_us() - began_us > longest_us)
			longest_us = mono_cpu_us() - began_us;
		m = (struct metrics){ 0 };
		reconcile_measure(w->r, 0, &m);
	} while (!m.counters->passes);
	m = (struct metrics){ 0 };
	measured_us = mono_cpu_us();
	reconcile_measure(w->r, 100, &m);
	measured_us = mono_cpu_us() - measured_us;
	log_sink(NULL, NULL);
	print_message("longest turn: %lld us, metrics: %lld us\n", (long long)longest_us, (long long)measured_us);
	assert_int_equal(m.vss[VS_PENDING], SERVICES);
	assert_true(longest_us < BLOCKED_MS * 1000 && measured_us < BLOCKED_MS * 1000);
	free(m.services.v);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
int main(void)
{
	static const struct CMUnitTest tests[] = {
		TEST(told_when_the_kernel_has_it),
		TEST(a_service_that_goes_is_told),
		TEST(a_local_backend_that_fails_is_told),
		TEST(a_port_that_goes_and_comes_back_is_told),
		TEST(who_is_behind_for_long_is_not_healthy),
		TEST(a_node_that_is_to_go_is_not_eligible),
		TEST(a_node_that_was_deleted_is_not_eligible),
		TEST(ranges_close_health_ports_only_where_they_restrict),
		TEST(what_is_done_is_counted),
		TEST(ten_thousand_services_keep_nobody_waiting),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
