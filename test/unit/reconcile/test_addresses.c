/* Which outside addresses are served: one that may be a node's, and the API server's. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/problem/problems.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define OWN "203.0.113.1"
#define NEW "203.0.113.2"

static struct fake_kernel *fake;
static struct reconcile *r;
static enum nodes_known nodes_known;
static bool asked;

static void no_log(void *ctx, enum log_level level, const char *line)
{
}

static enum nodes_known list_nodes(void *ctx)
{
	asked = true;
	return nodes_known;
}

static void tell_node(const char *name, const char *address)
{
	const struct ip ip = ip_of(address);
	struct node *node = node_new();

	node->name = name;
	node->ips = arena_dup(node->arena, &ip, sizeof(ip));
	node->n_ips = 1;
	tell_change(r, &(struct change){ .kind = CHANGE_NODE, .node = node });
}

static void start(enum nodes_known known, const char *api_service)
{
	struct reconcile_options options = {
		.facts = { .node = "n1", .sched = "rr", .traffic = kernel_traffic_standard, .api_service = api_service },
		.sync_period_ms = 30000,
		.clock = turns_clock,
		.list_nodes = list_nodes,
	};

	log_sink(no_log, NULL);
	nodes_known = known;
	asked = false;
	options.clock_ctx = fake = fake_kernel_new();
	r = reconcile_new(&options, fake_port(fake), NULL);
	tell_node("n1", OWN);
	reconcile_synced(r, false);
}

static int stop(void **state)
{
	reconcile_free(r);
	fake_kernel_free(fake);
	return 0;
}

/* The Service default/web, with port 80 at NEW. */
static void tell_service(bool external)
{
	const struct ip ip = ip_of(NEW);
	struct change service = service_change(a_service("web", "10.96.0.10")),
		      slice = slice_change(a_slice("web", "web", AF_INET));
	struct service *s = service.service;

	s->lb_ips = s->external_ips = arena_dup(s->arena, &ip, sizeof(ip));
	s->n_external_ips = external;
	s->n_lb_ips = !external;
	an_endpoint(slice.slice, "10.1.0.5", "rs", "n1");
	tell_change(r, &service);
	tell_change(r, &slice);
}

static bool is_served_after(int64_t ms)
{
	turns(fake, r, ms);
	return fake_n_served(fake) == 2;
}

static void a_balancer_needs_no_list_of_nodes(void **state)
{
	start(NODES_COMING, NULL);
	tell_service(false);
	assert_true(is_served_after(0));
	assert_false(asked);
}

static void an_external_ip_of_a_node_is_never_bound(void **state)
{
	const struct ip ip = ip_of(NEW);

	start(NODES_COMING, NULL);
	turns(fake, r, 0);
	tell_service(true);
	assert_false(is_served_after(6000));
	assert_int_equal(fake_n_served(fake), 1); /* the cluster IP does not wait */
	assert_int_equal(reconcile_problems(r)->open->kind, PROBLEM_ADDRESS_UNVERIFIED);
	tell_node("n2", NEW);
	nodes_known = NODES_CURRENT;
	assert_false(is_served_after(2000));
	assert_false(fake_bound(fake, &ip) || fake_guarded(fake, &ip));
	assert_int_equal(reconcile_problems(r)->open->kind, PROBLEM_ADDRESS_REFUSED);
}

static void a_start_with_an_external_ip_waits_for_the_list(void **state)
{
	start(NODES_COMING, NULL);
	tell_service(true);
	turns(fake, r, 1000);
	assert_int_equal(fake_n_served(fake), 0);
	nodes_known = NODES_CURRENT;
	assert_true(is_served_after(50));
}

static void start_behind(const char *api_service, struct api_server server)
{
	start(NODES_CURRENT, api_service);
	tell_change(r, &(struct change){ .kind = CHANGE_API_SERVER, .api_server = server });
	tell_service(false);
}

static void the_api_servers_balancer_needs_the_option(void **state)
{
	start_behind(NULL, (struct api_server){ .peer = ip_of(NEW), .port = 80 });
	assert_false(is_served_after(0));
	assert_non_null(strstr(reconcile_problems(r)->open->advice, "--api-server-service=default/web"));
}

static void the_chosen_service_serves_the_api_server(void **state)
{
	start_behind("default/web", (struct api_server){ ip_of("192.0.2.10"), ip_of(NEW), 80 });
	assert_true(is_served_after(0));
	assert_null(reconcile_problems(r)->open);
}

static void no_other_service_does_even_on_the_node_that_has_the_address(void **state)
{
	const struct ip ip = ip_of(NEW);

	start_behind("default/api", (struct api_server){ ip_of("192.0.2.10"), ip, 80 });
	assert_false(is_served_after(0));
	assert_int_equal(fake_node_ip(fake, &ip, true), 0);
	reconcile_drift(r, KERNEL_NODE);
	assert_false(is_served_after(0));
}

static void another_port_of_the_api_servers_address_is_served(void **state)
{
	const struct ip ip = ip_of(NEW);

	start_behind(NULL, (struct api_server){ .peer = ip, .port = 6443 });
	assert_true(is_served_after(0));
	assert_false(fake_bound(fake, &ip));
	assert_null(reconcile_problems(r)->open);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(a_balancer_needs_no_list_of_nodes, stop),
		cmocka_unit_test_teardown(an_external_ip_of_a_node_is_never_bound, stop),
		cmocka_unit_test_teardown(a_start_with_an_external_ip_waits_for_the_list, stop),
		cmocka_unit_test_teardown(the_api_servers_balancer_needs_the_option, stop),
		cmocka_unit_test_teardown(the_chosen_service_serves_the_api_server, stop),
		cmocka_unit_test_teardown(no_other_service_does_even_on_the_node_that_has_the_address, stop),
		cmocka_unit_test_teardown(another_port_of_the_api_servers_address_is_served, stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
