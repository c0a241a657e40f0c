/* Which of a load balancer's addresses are bound: one that may be a new node's, and the API server's. */
#include "test/unit/support/objects.h"

#include "base/log.h"
#include "core/problem/problems.h"
#include "test/unit/support/turns.h"

#include <sys/socket.h>

#define KNOWN_NODE "203.0.113.1"
#define NEW "203.0.113.2"

static struct fake_kernel *fake;
static struct reconcile *r;
static enum nodes_known nodes_known;

static void no_log(void *ctx, enum log_level level, const char *line)
{
}

static enum nodes_known list_nodes(void *ctx, struct mono since)
{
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
	options.clock_ctx = fake = fake_kernel_new();
	r = reconcile_new(&options, fake_port(fake), NULL);
	tell_node("n1", KNOWN_NODE);
	reconcile_synced(r, false);
	turns(fake, r, 0);
}

static int stop(void **state)
{
	reconcile_free(r);
	fake_kernel_free(fake);
	return 0;
}

/* The Service default/web, with port 80 at NEW. */
static void tell_balancer(bool among_nodes)
{
	const struct ip ips[] = { ip_of(KNOWN_NODE), ip_of(NEW) };
	struct change service = service_change(a_service("web", "10.96.0.10")),
		      slice = slice_change(a_slice("web", "web", AF_INET));

	service.service->n_lb_ips = among_nodes ? 2 : 1;
	service.service->lb_ips =
		arena_dup(service.service->arena, among_nodes ? ips : ips + 1, service.service->n_lb_ips * sizeof(*ips));
	an_endpoint(slice.slice, "10.1.0.5", "rs", "n1");
	tell_change(r, &service);
	tell_change(r, &slice);
}

static bool is_bound_after(int64_t ms)
{
	const struct ip ip = ip_of(NEW);

	turns(fake, r, ms);
	return fake_bound(fake, &ip) || fake_guarded(fake, &ip);
}

static void a_joining_node_is_never_bound(void **state)
{
	start(NODES_COMING, NULL);
	tell_balancer(false);
	assert_false(is_bound_after(1000));
	assert_int_equal(fake_n_served(fake), 1); /* the cluster IP does not wait */
	tell_node("n2", NEW);
	nodes_known = NODES_CURRENT;
	assert_false(is_bound_after(10000));
	assert_null(reconcile_problems(r)->open);
}

static void a_free_address_is_bound_after_the_list(void **state)
{
	start(NODES_COMING, NULL);
	tell_balancer(true);
	assert_false(is_bound_after(1000));
	nodes_known = NODES_CURRENT;
	assert_true(is_bound_after(50));
}

static void a_list_that_fails_delays_a_balancer_only_briefly(void **state)
{
	start(NODES_COMING, NULL);
	tell_balancer(false);
	assert_true(is_bound_after(6000));
}

static void a_large_cluster_binds_a_lone_address_at_once(void **state)
{
	start(NODES_LATER, NULL);
	tell_balancer(false);
	assert_true(is_bound_after(0));
}

static void a_large_cluster_waits_for_an_address_among_nodes(void **state)
{
	start(NODES_LATER, NULL);
	tell_balancer(true);
	assert_false(is_bound_after(600000));
	assert_int_equal(reconcile_problems(r)->open->kind, PROBLEM_ADDRESS_UNVERIFIED);
	tell_node("n2", NEW);
	assert_false(is_bound_after(0));
	assert_null(reconcile_problems(r)->open);
}

static void start_behind(const char *api_service, struct api_server server)
{
	start(NODES_CURRENT, api_service);
	tell_change(r, &(struct change){ .kind = CHANGE_API_SERVER, .api_server = server });
	tell_balancer(false);
}

static void the_api_servers_balancer_needs_the_option(void **state)
{
	start_behind(NULL, (struct api_server){ .peer = ip_of(NEW), .port = 80 });
	assert_false(is_bound_after(0));
	assert_non_null(strstr(reconcile_problems(r)->open->advice, "--api-server-service=default/web"));
}

static void the_chosen_service_serves_the_api_server(void **state)
{
	start_behind("default/web", (struct api_server){ ip_of("192.0.2.10"), ip_of(NEW), 80 });
	assert_true(is_bound_after(0));
	assert_null(reconcile_problems(r)->open);
}

static void no_other_service_does_even_on_the_node_that_has_the_address(void **state)
{
	const struct ip ip = ip_of(NEW);

	start_behind("default/api", (struct api_server){ ip_of("192.0.2.10"), ip, 80 });
	assert_false(is_bound_after(0));
	assert_int_equal(fake_node_ip(fake, &ip, true), 0);
	reconcile_drift(r, KERNEL_NODE);
	turns(fake, r, 0);
	assert_int_equal(fake_n_served(fake), 1);
}

static void an_address_that_the_api_server_shares_is_no_problem(void **state)
{
	start_behind(NULL, (struct api_server){ .peer = ip_of(NEW), .port = 6443 });
	assert_false(is_bound_after(0));
	assert_null(reconcile_problems(r)->open);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(a_joining_node_is_never_bound, stop),
		cmocka_unit_test_teardown(a_free_address_is_bound_after_the_list, stop),
		cmocka_unit_test_teardown(a_list_that_fails_delays_a_balancer_only_briefly, stop),
		cmocka_unit_test_teardown(a_large_cluster_binds_a_lone_address_at_once, stop),
		cmocka_unit_test_teardown(a_large_cluster_waits_for_an_address_among_nodes, stop),
		cmocka_unit_test_teardown(the_api_servers_balancer_needs_the_option, stop),
		cmocka_unit_test_teardown(the_chosen_service_serves_the_api_server, stop),
		cmocka_unit_test_teardown(no_other_service_does_even_on_the_node_that_has_the_address, stop),
		cmocka_unit_test_teardown(an_address_that_the_api_server_shares_is_no_problem, stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
