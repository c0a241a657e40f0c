#include "base/text.h"
#include "core/wanted/compile.h"
#include "core/wanted/sides.h"
#include "test/unit/support/unit.h"

enum { WAN = 1, LAN, ADMIN };

struct route {
	const char *range;
	int card;
	bool on_link;
};

/* Each device has a network, and *wan* a macvlan. */
static struct networks networks_with(const struct route *more, size_t n)
{
	static const struct route links[] = {
		{ "198.51.100.0/24", WAN, true },
		{ "10.1.0.0/24", LAN, true },
		{ "10.9.0.0/24", ADMIN, true },
	};
	static const struct network_device devices[] = {
		{ "wan", WAN, WAN, true },
		{ "lan", LAN, LAN, true },
		{ "admin", ADMIN, ADMIN, true },
		{ "vrrp", ADMIN + 1, WAN, true },
	};
	struct networks networks = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(devices); i++)
		*vec_push(&networks.devices) = devices[i];
	for (size_t i = 0; i < ARRAY_SIZE(links) + n; i++) {
		const struct route *route = i < n ? &more[i] : &links[i - n];
		struct network_route *network = vec_push(&networks.routes);

		*network = (struct network_route){ .card = route->card, .on_link = route->on_link };
		assert_int_equal(cidr_parse(route->range, &network->range), 0);
	}
	networks_sort(&networks);
	return networks;
}

static void the_clients_side_follows_routes_addresses_and_servers(void **state)
{
	static const struct {
		struct route routes[2];
		const char *address, *server, *closed;
	} rows[] = {
		{ { { "0.0.0.0/0", WAN, false } }, "203.0.113.1", "10.1.0.5", "wan vrrp " },
		{ { { "0.0.0.0/0", WAN, false } }, "10.1.0.100", "10.1.0.5", "wan vrrp " },
		{ { { "0.0.0.0/0", WAN, false } }, "10.9.0.100", "10.1.0.5", "wan admin vrrp " },
		{ { { "0.0.0.0/0", LAN, false } }, "198.51.100.9", "10.1.0.5", "wan vrrp " },
		{ { { "0.0.0.0/0", WAN, false } }, "203.0.113.1", "192.0.2.1", "wan vrrp " },
		{ { { "0.0.0.0/0", WAN, false } }, "198.51.100.9", "198.51.100.5", "" },
		{ { { "0.0.0.0/0", WAN, false }, { "10.0.0.0/8", WAN, false } }, "203.0.113.1", "10.1.0.5", "wan vrrp " },
		{ { { "10.2.0.0/16", LAN, false }, { "10.0.0.0/8", WAN, false } }, "203.0.113.1", "10.2.0.5", "wan admin vrrp " },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		CLEANUP(networks_fini) struct networks networks = networks_with(rows[i].routes, rows[i].routes[1].range ? 2 : 1);
		const struct wanted_rs rs = { .key.ip = ip_of(rows[i].server) };
		const struct wanted_vs vs = { .key = { ip_of(rows[i].address), PROTO_TCP, 80 }, .rs = &rs, .n_rs = 1 };
		CLEANUP(text_fini) struct text closed = { 0 };
		struct sides sides;

		assert_true(networks_see(&networks, &vs, &vs.key.ip));
		assert_false(networks_see(&networks, &vs, &vs.key.ip));
		sides_of(&networks, FORWARDING_NOBODY, &sides);
		for (size_t d = 0; d < sides.n_client_devices; d++)
			text_add(&closed, "%s ", sides.client_devices[d]);
		assert_string_equal(text_str(&closed), rows[i].closed);
		sides_of(&networks, FORWARDING_OPERATOR, &sides);
		assert_int_equal(sides.n_client_devices, 0);
	}
}

static void only_a_client_in_its_servers_network_is_masqueraded(void **state)
{
	CLEANUP(networks_fini) struct networks networks = networks_with(NULL, 0);
	const struct wanted_rs rs[] = { { .key.ip = ip_of("10.1.0.5") }, { .key.ip = ip_of("10.9.0.5") } };
	const struct ip client = ip_of("10.1.0.50");
	struct wanted_vs vs = {
		.key = { ip_of("203.0.113.1"), PROTO_TCP, 80 }, .rs = rs, .n_rs = 2, .masquerades_neighbours = true
	};
	struct sides sides;

	(void)networks_see(&networks, &vs, NULL);
	sides_of(&networks, FORWARDING_OPERATOR, &sides);
	assert_int_equal(sides.n_server_networks, 2);
	assert_true(sides_masquerade(&sides, &vs, &client));
	vs.rs = &rs[1];
	vs.n_rs = 1;
	assert_false(sides_masquerade(&sides, &vs, &client));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_clients_side_follows_routes_addresses_and_servers),
		cmocka_unit_test(only_a_client_in_its_servers_network_is_masqueraded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
