/* Each product of a Service's lists at its limit, and just above it. */
#include "base/text.h"
#include "core/wanted/compile.h"
#include "core/model/model.h"
#include "core/wanted/service_size.h"
#include "test/unit/support/objects.h"

#include <sys/socket.h>

struct shape {
	uint32_t ports, external, balancers, node_addresses, endpoints, ranges;
	bool balancers_are_nodes, endpoints_ipv6;
	const char *refusal; /* a part of it; NULL: none */
};

static struct ip nth_ip(uint8_t net, uint32_t i)
{
	return (struct ip){ .family = AF_INET, .bytes = { net, 1, (uint8_t)(i >> 8), (uint8_t)i } };
}

static struct ip *ips_in(struct arena *arena, uint8_t net, uint32_t n)
{
	struct ip *ips = arena_alloc(arena, n * sizeof(*ips));

	for (uint32_t i = 0; i < n; i++)
		ips[i] = nth_ip(net, i);
	return ips;
}

static void fill(const struct shape *shape, struct service *s, struct slice *slice)
{
	s->ports = arena_alloc(s->arena, shape->ports * sizeof(*s->ports));
	slice->ports = arena_alloc(slice->arena, shape->ports * sizeof(*slice->ports));
	s->n_ports = slice->n_ports = shape->ports;
	for (uint32_t i = 0; i < shape->ports; i++) {
		CLEANUP(free_p) char *name = xfmt("p%u", i);
		const uint16_t port = (uint16_t)(1 + i);

		s->ports[i] = (struct service_port){ .name = arena_strdup(s->arena, name), .proto = PROTO_TCP, .port = port };
		s->ports[i].node_port = shape->node_addresses ? port : 0;
		slice->ports[i] = (struct slice_port){ s->ports[i].name, PROTO_TCP, port };
	}
	s->external_ips = ips_in(s->arena, 11, s->n_external_ips = shape->external);
	s->lb_ips = ips_in(s->arena, 12, s->n_lb_ips = shape->balancers);
	s->ranges = arena_alloc(s->arena, shape->ranges * sizeof(*s->ranges));
	for (s->n_ranges = 0; s->n_ranges < shape->ranges; s->n_ranges++)
		s->ranges[s->n_ranges] = (struct cidr){ nth_ip(13, s->n_ranges), 32 };
	slice->endpoints = arena_alloc(slice->arena, shape->endpoints * sizeof(*slice->endpoints));
	for (uint32_t i = 0; i < shape->endpoints; i++)
		slice->endpoints[slice->n_endpoints++] = (struct slice_endpoint){ .ip = nth_ip(14, i), .ready = true };
}

static void try_shape(const struct shape *shape)
{
	struct service *s = a_service("web", "10.96.0.10");
	struct slice *slice = a_slice("web-1", "web", shape->endpoints_ipv6 ? AF_INET6 : AF_INET);
	const struct service_entry entry = { .name = "default/web", .service = s, .slices = { &slice, 1, 1 } };
	const struct ips own = { { ips_in(s->arena, 15, shape->node_addresses), shape->node_addresses, 0 } };
	struct node_facts facts = { .node = "n1", .sched = "rr", .node_ports = &own,
				    .binds_balancers = !shape->balancers_are_nodes };
	struct compiled *c;

	fill(shape, s, slice);
	c = compile(&entry, &facts);
	if (shape->refusal ? !c->too_large || !strstr(c->too_large, shape->refusal) : c->too_large != NULL)
		fail_msg("%u ports: %s", shape->ports, c->too_large ? c->too_large : "not refused");
	assert_int_equal(c->n_vss, shape->refusal ? 0 : shape->ports * (1 + shape->external + shape->node_addresses +
									(shape->balancers_are_nodes ? 0 : shape->balancers)));
	assert_int_equal(c->unread && c->unread_keys, shape->refusal != NULL);
	compiled_free(c);
	slice_free(slice);
	service_free(s);
}

static void limits(void **state)
{
	static const struct shape shapes[] = {
		{ .ports = 1, .external = 5000, .balancers = 5000 },
		{ .ports = 1, .external = 5000, .balancers = 5001, .refusal = "10001 external IPs" },
		{ .ports = 100, .external = 999 },
		{ .ports = 100, .external = 1000, .refusal = "100100 virtual servers" },
		{ .ports = 100, .balancers = 1000, .refusal = "100100 virtual servers" },
		{ .ports = 1000, .node_addresses = 100, .refusal = "101000 virtual servers" },
		{ .ports = 10, .external = 29, .endpoints = 1000 },
		{ .ports = 10, .external = 29, .endpoints = 1001, .refusal = "300300 real servers" },
		{ .ports = 301, .endpoints = 1000, .refusal = "301000 real servers" },
		{ .ports = 301, .endpoints = 1000, .endpoints_ipv6 = true, .refusal = "301000 real servers" },
		{ .ports = 10, .balancers = 30, .ranges = 1000 },
		{ .ports = 10, .balancers = 30, .ranges = 1001, .refusal = "300300 source ranges" },
		/* An ingress on each of 5,000 nodes, whose load balancer lists them all. */
		{ .ports = 5, .balancers = 5000, .balancers_are_nodes = true, .node_addresses = 2, .endpoints = 5000 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(shapes); i++)
		try_shape(&shapes[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(limits) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
