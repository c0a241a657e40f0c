/* What the reconciler says about the UDP virtual servers. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "test/unit/support/turns.h"

#include <errno.h>

#define PERIOD_MS 30000

struct world {
	struct fake_kernel *fake;
	struct reconcile *r;
	enum udp_use use;
	size_t others_added; /* UDP virtual servers with another port */
};

static void drop_line(void *ctx, enum log_level level, const char *line)
{
}

static void on_udp_use(void *ctx, enum udp_use use)
{
	((struct world *)ctx)->use = use;
}

static void before_op(void *ctx, const struct op *op, const struct vs_key *vs)
{
	struct world *w = ctx;

	if (!op || op->kind != OP_VS_ADD || op->vs.proto != PROTO_UDP || op->vs.port == DNS_PORT)
		return;
	assert_int_not_equal(w->use, UDP_ONLY_DNS);
	w->others_added++;
}

static struct service *udp_service(const char *name, const char *ip, uint16_t port)
{
	struct service *s = a_service(name, ip);

	s->ports[0].proto = PROTO_UDP;
	s->ports[0].port = port;
	return s;
}

static struct service *dns(void)
{
	return udp_service("dns", "10.96.0.10", DNS_PORT);
}

static void change(struct world *w, struct change change, int64_t then_ms)
{
	tell_change(w->r, &change);
	turns(w->fake, w->r, then_ms);
}

static int set_up(void **state)
{
	struct world *w = *state = xzalloc(sizeof(*w));
	struct fake_kernel *fake = w->fake = fake_kernel_new();
	const struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard },
		.sync_period_ms = PERIOD_MS,
		.on_udp_use = on_udp_use,
		.settings_ctx = w,
		.clock = turns_clock,
		.clock_ctx = fake,
	};
	const struct ip node = ip_of("192.0.2.1");

	log_sink(drop_line, NULL);
	fake_hook(fake, before_op, w);
	assert_int_equal(fake_node_ip(fake, &node, true), 0);
	w->r = reconcile_new(&options, fake_port(fake), NULL);
	change(w, service_change(a_service("web", "10.96.0.1")), 0);
	change(w, service_change(dns()), 0);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT); /* the kernel has not been read */
	reconcile_synced(w->r, false);
	turns(fake, w->r, 1000);
	assert_int_equal(w->use, UDP_ONLY_DNS);
	return 0;
}

static int tear_down(void **state)
{
	struct world *w = *state;

	reconcile_free(w->r);
	fake_kernel_free(w->fake);
	log_sink(NULL, NULL);
	free(w);
	return 0;
}

static void another_port_is_announced_before_it_is_added(void **state)
{
	struct world *w = *state;

	change(w, service_change(udp_service("game", "10.96.0.2", 7777)), 2 * PERIOD_MS);
	assert_int_equal(w->others_added, 1);
	assert_int_equal(w->use, UDP_OTHER_PORTS);
	change(w, gone_change(CHANGE_SERVICE, "game"), 2 * PERIOD_MS);
	assert_int_equal(w->use, UDP_ONLY_DNS);
}

static void a_port_counts_while_the_kernel_refuses_it(void **state)
{
	struct world *w = *state;

	fake_fault_kind(w->fake, FAKE_FAIL, OP_VS_ADD, 10, -ENOMEM);
	change(w, service_change(udp_service("game", "10.96.0.2", 7777)), 10 * PERIOD_MS);
	assert_int_equal(w->others_added, 11);
}

static void a_node_port_is_another_port(void **state)
{
	struct world *w = *state;
	struct service *s = dns();

	s->ports[0].node_port = 30053;
	change(w, service_change(s), 2 * PERIOD_MS);
	assert_int_equal(w->others_added, 1);
	assert_int_equal(w->use, UDP_OTHER_PORTS);
}

static void a_name_server_that_drains_has_sessions(void **state)
{
	struct world *w = *state;
	struct service *s = dns();

	s->drain.udp = DRAIN_UDP_ON;
	change(w, service_change(s), 100);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT);
	turns(w->fake, w->r, 2 * PERIOD_MS);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT);
}

static void other_programs_count(void **state)
{
	struct world *w = *state;
	const struct vs_key key = { .ip = ip_of("198.51.100.1"), .proto = PROTO_UDP, .port = 514 };
	const struct vs_key name_server = { .ip = key.ip, .proto = PROTO_UDP, .port = DNS_PORT };

	assert_int_equal(fake_vs_add(w->fake, &name_server, &(struct vs_attrs){ .sched = "rr" }), 0);
	assert_int_equal(fake_vs_add(w->fake, &key, &(struct vs_attrs){ .sched = "rr" }), 0);
	turns(w->fake, w->r, 1000);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT);
	assert_int_equal(fake_vs_del(w->fake, &key), 0);
	turns(w->fake, w->r, 2 * PERIOD_MS);
	assert_int_equal(w->use, UDP_ONLY_DNS);
}

static void another_port_does_not_hide_a_stricter_use(void **state)
{
	struct world *w = *state;
	struct service *s = dns();
	struct vs_keys keys = { 0 };

	s->drain.udp = DRAIN_UDP_ON;
	change(w, service_change(s), 100);
	change(w, service_change(udp_service("game", "10.96.0.2", 7777)), 100);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT);
	reconcile_other_udp_ports(w->r, &keys);
	assert_int_equal(keys.list.n, 1);
	assert_int_equal(keys.list.v[0].port, 7777);
	free(keys.list.v);
}

static void without_udp_there_is_nothing_to_shorten(void **state)
{
	struct world *w = *state;

	change(w, gone_change(CHANGE_SERVICE, "dns"), 2 * PERIOD_MS);
	assert_int_equal(w->use, UDP_NEEDS_DEFAULT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(another_port_is_announced_before_it_is_added, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_port_counts_while_the_kernel_refuses_it, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_node_port_is_another_port, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_name_server_that_drains_has_sessions, set_up, tear_down),
		cmocka_unit_test_setup_teardown(other_programs_count, set_up, tear_down),
		cmocka_unit_test_setup_teardown(another_port_does_not_hide_a_stricter_use, set_up, tear_down),
		cmocka_unit_test_setup_teardown(without_udp_there_is_nothing_to_shorten, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
