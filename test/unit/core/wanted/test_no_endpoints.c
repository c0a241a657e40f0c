/* Why a Service has no backends: its objects do not fit together. */
#include "core/wanted/compile.h"
#include "test/unit/support/objects.h"

#include "base/text.h"

#include <sys/socket.h>

static struct node_facts facts = { .node = "n1", .sched = "rr" };

/* Why the virtual servers of an entry have no backends, each reason on a line. Frees service and slice, which may be NULL. */
static void check(struct service *service, struct slice *slice, const char *expected)
{
	struct service_entry entry = { .name = "default/web", .service = service };
	struct text text = { 0 };
	struct compiled *c;

	if (slice)
		*vec_push(&entry.slices) = slice;
	c = compile(&entry, &facts);
	for (size_t i = 0; i < c->n_gaps; i++)
		text_add(&text, "%s: %s\n", problem_info(c->gaps[i].kind)->reason, c->gaps[i].text);
	for (size_t i = 0; i < c->n_vss; i++) {
		assert_int_equal(c->vss[i].n_rs == 0 || c->vss[i].inside_only, c->vss[i].gap != NULL);
		assert_true(!c->vss[i].gap || c->vss[i].gap->kind == PROBLEM_UNREAD || (size_t)(c->vss[i].gap - c->gaps) < c->n_gaps);
	}
	assert_string_equal(text_str(&text), expected);
	text_fini(&text);
	compiled_free(c);
	free(entry.slices.v);
	service_free(service);
	slice_free(slice);
}

static void a_service_and_its_slice(void **state)
{
	struct slice *slice = a_slice("web-1", "web", AF_INET);

	an_endpoint(slice, "10.1.0.5", "rs", NULL);
	check(a_service("web", "10.96.0.10"), slice, "");
	check(NULL, NULL, "");
}

static void endpoints_that_are_not_ready(void **state)
{
	struct slice *one = a_slice("web-1", "web", AF_INET), *three = a_slice("web-1", "web", AF_INET), *none = a_slice("web-1", "web", AF_INET);

	an_endpoint(one, "10.1.0.5", "", NULL);
	check(a_service("web", "10.96.0.10"), one, "NoReadyEndpoint: it has 1 endpoint, and it is not ready: connections to port 80/tcp are refused\n");
	an_endpoint(three, "10.1.0.5", "", NULL);
	an_endpoint(three, "10.1.0.6", "", NULL);
	an_endpoint(three, "10.1.0.7", "t", NULL);
	check(a_service("web", "10.96.0.10"), three, "NoReadyEndpoint: it has 3 endpoints, and none is ready: connections to port 80/tcp are refused\n");
	check(a_service("web", "10.96.0.10"), a_slice("web-1", "web", AF_INET), "NoEndpoint: it has no endpoints: connections to port 80/tcp are refused\n");
	none->n_ports = 0; /* as Kubernetes makes it if no pod matches the selector */
	check(a_service("web", "10.96.0.10"), none, "NoEndpoint: it has no endpoints: connections are refused\n");
}

static void ports_that_cannot_be_changed(void **state)
{
	for (int way = FORWARD_MASQUERADE; way <= FORWARD_GRE; way++) {
		struct service *service = a_service("web", "10.96.0.10");
		struct slice *slice = a_slice("web-1", "web", AF_INET);

		an_endpoint(slice, "10.1.0.5", "rs", NULL);
		service->forwarding.method = (uint8_t)way;
		slice->ports[0].port = 8080;
		check(service, slice, way == FORWARD_MASQUERADE ? "" :
		      "OtherEndpointPort: sluice/forwarding cannot change ports, so backends with port 8080 "
								   "get no connections to port 80/tcp: they are refused\n");
	}
}

/* Only clients of external addresses and node ports are masqueraded. */
static void what_needs_connection_tracking(void **state)
{
	static const char text[] = "NeedsMasquerading: its external addresses and node ports are not served: their clients would be masqueraded, which needs "
				   "--connection-tracking=on; externalTrafficPolicy: Local and sluice/forwarding do without\n";
	struct ip ip = ip_of("203.0.113.1");

	facts.untracked = true;
	for (int way = 0; way < 4; way++) {
		struct service *service = a_service("web", "10.96.0.10");
		struct slice *slice = a_slice("web-1", "web", AF_INET);

		an_endpoint(slice, "10.1.0.5", "rs", "n1");
		slice->ports[0].port = 80;
		service->lb_ips = &ip;
		service->n_lb_ips = way != 1;
		service->external_local = way == 2;
		service->forwarding.method = way == 3 ? FORWARD_ROUTE : FORWARD_MASQUERADE;
		check(service, slice, way ? "" : text);
	}
	facts.untracked = false;
}

static void policy_local(void **state)
{
	struct service *inside = a_service("web", "10.96.0.10"), *outside = a_service("web", "10.96.0.10"), *unready = a_service("web", "10.96.0.10");
	struct slice *far[3];

	for (int i = 0; i < 3; i++) {
		far[i] = a_slice("web-1", "web", AF_INET);
		an_endpoint(far[i], "10.1.0.5", "rs", "n2");
	}
	inside->internal_local = true;
	check(inside, far[0], "NoEndpointOnNode: internalTrafficPolicy is Local, and no endpoint is on this node: connections to port 80/tcp from this node are refused\n");
	outside->external_local = true;
	outside->external_ips = arena_alloc(outside->arena, sizeof(struct ip));
	outside->external_ips[outside->n_external_ips++] = ip_of("203.0.113.10");
	check(outside, far[1], "NoLocalEndpoint: externalTrafficPolicy is Local, and no endpoint is on this node: connections to port 80/tcp from outside the cluster are dropped here\n");
	unready->internal_local = true;
	an_endpoint(far[2], "10.1.0.6", "", "n1");
	check(unready, far[2], "NoReadyEndpoint: it has 1 endpoint on this node, and it is not ready: connections to port 80/tcp are refused\n");
}

/* A Service may have 20,000 ports. */
static void many_ports_have_few_reasons(void **state)
{
	struct service *service = a_service("web", "10.96.0.10");
	struct service_entry entry = { .name = "default/web", .service = service };
	struct slice *slice = a_slice("web-1", "web", AF_INET);
	struct compiled *c;

	service->ports = arena_alloc(service->arena, 100 * sizeof(*service->ports));
	service->n_ports = 0;
	for (uint16_t i = 0; i < 100; i++)
		service->ports[service->n_ports++] = (struct service_port){ .name = "other", .proto = PROTO_TCP, .port = (uint16_t)(1000 + i) };
	*vec_push(&entry.slices) = slice;
	c = compile(&entry, &facts);
	assert_int_equal(c->n_vss, 100);
	assert_int_equal(c->n_gaps, GAPS_MAX + 1);
	for (size_t i = 0; i < c->n_vss; i++)
		assert_non_null(c->vss[i].gap);
	assert_string_equal(c->vss[99].gap->text, "more of its ports have no ready endpoint: connections to them are refused");
	compiled_free(c);
	free(entry.slices.v);
	service_free(service);
	slice_free(slice);
}

static void no_slice(void **state)
{
	check(a_service("web", "10.96.0.10"), NULL,
	      "NoEndpointSlice: it has no EndpointSlice (label kubernetes.io/service-name: web): connections are refused\n");
	check(a_service("web", "2001:db8::10"), a_slice("web-1", "web", AF_INET),
	      "NoEndpointSlice: it has no EndpointSlice with addressType IPv6: connections to 2001:db8::10 are refused\n");
}

static void a_slice_of_nobody(void **state)
{
	struct slice *from = a_slice("web-1", "web", AF_INET);

	check(NULL, a_slice("web-1", "web", AF_INET), "");
	facts.from_files = true; /* in a cluster, the Service may just be younger than its slices */
	check(NULL, a_slice("web-1", "web", AF_INET),
	      "NoService: there is no such Service with a clusterIP, but EndpointSlice web-1 has its name in the label kubernetes.io/service-name\n");
	from->from_endpoints = true; /* common in clusters: leader elections, storage */
	check(NULL, from, "");
	facts.from_files = false;
}

static void port_names_that_differ(void **state)
{
	struct slice *other = a_slice("web-1", "web", AF_INET), *unnamed = a_slice("web-1", "web", AF_INET), *udp = a_slice("web-1", "web", AF_INET),
		     *none = a_slice("web-1", "web", AF_INET);

	other->ports[0].name = "web";
	check(a_service("web", "10.96.0.10"), other,
	      "NoEndpointPort: its EndpointSlices have no port named \"http\", only \"web\": connections to port 80/tcp are refused\n");
	unnamed->ports[0].name = "";
	check(a_service("web", "10.96.0.10"), unnamed,
	      "NoEndpointPort: its EndpointSlices have no port named \"http\", only one without a name: connections to port 80/tcp are refused\n");
	udp->ports[0].proto = PROTO_UDP;
	check(a_service("web", "10.96.0.10"), udp,
	      "NoEndpointPort: its EndpointSlices have no port named \"http\", only \"http\" (udp): connections to port 80/tcp are refused\n");
	none->n_ports = 0;
	an_endpoint(none, "10.1.0.5", "rs", NULL);
	check(a_service("web", "10.96.0.10"), none, "NoEndpointPort: its EndpointSlices have no port named \"http\": connections to port 80/tcp are refused\n");
}

static void what_could_not_be_read_has_no_gap(void **state)
{
	struct service *service = a_service("web", "10.96.0.10");
	struct slice *slice = a_slice("web-1", "web", AF_INET6);

	service->unread = true;
	check(service, NULL, "");
	slice->unread = true;
	check(a_service("web", "10.96.0.10"), slice, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_service_and_its_slice), cmocka_unit_test(no_slice), cmocka_unit_test(a_slice_of_nobody),
		cmocka_unit_test(port_names_that_differ), cmocka_unit_test(what_could_not_be_read_has_no_gap), cmocka_unit_test(endpoints_that_are_not_ready),
		cmocka_unit_test(policy_local), cmocka_unit_test(what_needs_connection_tracking), cmocka_unit_test(ports_that_cannot_be_changed), cmocka_unit_test(many_ports_have_few_reasons),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
