/* A director with many routes, as if each of its addresses has brought one. The linker replaces the comparing functions by
 * those below, which count. */
#include "core/wanted/compile.h"
#include "core/wanted/sides.h"
#include "test/unit/support/unit.h"

#include <sys/socket.h>

#define ADDRESSES 10000
#define COMPARISONS_MAX 100 /* for an address and its server; one binary search takes 14 */
#define SEEDS 2000

enum { WAN = 1, LAN };

static size_t n_compared;

bool __real_cidr_has(const struct cidr *cidr, const struct ip *ip);
bool __wrap_cidr_has(const struct cidr *cidr, const struct ip *ip);
bool __wrap_cidr_has(const struct cidr *cidr, const struct ip *ip)
{
	n_compared++;
	return __real_cidr_has(cidr, ip);
}

int __real_ip_cmp(const struct ip *a, const struct ip *b);
int __wrap_ip_cmp(const struct ip *a, const struct ip *b);
int __wrap_ip_cmp(const struct ip *a, const struct ip *b)
{
	n_compared++;
	return __real_ip_cmp(a, b);
}

static struct ip numbered(const char *network, size_t number)
{
	struct ip ip = ip_of(network);

	ip.bytes[14] = (uint8_t)(number >> 8);
	ip.bytes[15] = (uint8_t)number;
	return ip;
}

static void see(struct networks *networks, struct ip address, struct ip server)
{
	const struct wanted_rs rs = { .key.ip = server };
	const struct wanted_vs vs = { .key = { address, PROTO_TCP, 80 }, .rs = &rs, .n_rs = 1 };

	(void)networks_see(networks, &vs, &address);
}

static void a_virtual_server_is_compared_with_few_routes(void **state)
{
	const struct network_route lan = { .range = { ip_of("2001:db8:2::"), 64 }, .card = LAN, .on_link = true };
	CLEANUP(networks_fini) struct networks networks = { 0 };

	*vec_push(&networks.routes) = lan;
	for (size_t i = 0; i < ADDRESSES; i++)
		*vec_push(&networks.routes) =
			(struct network_route){ .range = { numbered("2001:db8:1::", i), 128 }, .card = WAN, .on_link = true };
	networks_sort(&networks);
	n_compared = 0;
	for (size_t i = 0; i < ADDRESSES; i++)
		see(&networks, numbered("2001:db8:1::", i), numbered("2001:db8:2::", i));
	assert_in_range(n_compared, ADDRESSES, ADDRESSES * COMPARISONS_MAX);
	for (size_t i = 0; i < networks.routes.n; i++) {
		assert_int_equal(networks.routes.v[i].has_service_address, networks.routes.v[i].card == WAN);
		assert_int_equal(networks.routes.v[i].has_server, networks.routes.v[i].card == LAN);
	}
}

/* There are few of them, so that routes often overlap. */
static struct ip random_ip(unsigned *random)
{
	struct ip ip = { .family = rand_r(random) % 2 ? AF_INET : AF_INET6 };

	ip.bytes[0] = (uint8_t)(rand_r(random) & 0xc0);
	ip.bytes[ip_size(&ip) - 1] = (uint8_t)(rand_r(random) & 3);
	return ip;
}

static struct network_route random_route(unsigned *random)
{
	static const unsigned lengths[] = { 0, 1, 2, 24, 31, 32, 127, 128 };
	const struct ip ip = random_ip(random);
	const unsigned bits = lengths[(size_t)rand_r(random) % (ARRAY_SIZE(lengths) - (ip.family == AF_INET ? 2 : 0))];
	struct network_route route = { .range = cidr_around(&ip, bits), .card = WAN + rand_r(random) % 3 };

	route.on_link = bits && rand_r(random) % 2;
	return route;
}

/* 0: the route says nothing about the server. */
static unsigned rank(const struct network_route *route, const struct ip *server)
{
	return cidr_has(&route->range, server) ? route->range.bits + (route->on_link ? 256U : 0) : 0;
}

static void random_tables_get_the_marks_of_a_full_search(void **state)
{
	for (unsigned seed = 0; seed < SEEDS; seed++) {
		CLEANUP(networks_fini) struct networks networks = { 0 };
		unsigned random = seed, best = 0;
		const struct ip address = random_ip(&random), server = random_ip(&random);

		for (unsigned i = 0; i < seed % 100; i++)
			*vec_push(&networks.routes) = random_route(&random);
		networks_sort(&networks);
		see(&networks, address, server);
		for (size_t i = 0; i < networks.routes.n; i++)
			if (rank(&networks.routes.v[i], &server) > best)
				best = rank(&networks.routes.v[i], &server);
		for (size_t i = 0; i < networks.routes.n; i++) {
			const struct network_route *route = &networks.routes.v[i];

			if (route->has_server != (best && rank(route, &server) == best) ||
			    route->has_service_address != (route->on_link && cidr_has(&route->range, &address)))
				fail_msg("seed %u, route %zu", seed, i);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_virtual_server_is_compared_with_few_routes),
		cmocka_unit_test(random_tables_get_the_marks_of_a_full_search),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
