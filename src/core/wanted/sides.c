/* A device is on the clients' side if it has a default route, or a service address in its network. Without a default route, each
 * device with a network is. A device that leads to a server with NAT never is, because servers open connections too.
 * All others, such as those of containers and VPNs, forward as they do on any router. */
#include "core/wanted/sides.h"

#include "core/wanted/compile.h"

#include <string.h>
#include <sys/socket.h>

void networks_fini(struct networks *networks)
{
	free(networks->devices.v);
	free(networks->routes.v);
	free(networks->own.list.v);
	*networks = (struct networks){ 0 };
}

static int route_order(const void *pa, const void *pb)
{
	const struct network_route *a = pa, *b = pb;

	if (a->on_link != b->on_link)
		return b->on_link - a->on_link;
	if (a->range.bits != b->range.bits)
		return b->range.bits - a->range.bits;
	return ip_equal(&a->range.ip, &b->range.ip) ? a->card - b->card : ip_cmp(&a->range.ip, &b->range.ip);
}

void networks_sort(struct networks *networks)
{
	sort_rows(networks->routes.v, networks->routes.n, sizeof(*networks->routes.v), route_order);
}

/* The index of the next route that may lead to ip. It skips by binary search, because each address of this machine may bring
 * a route. No route's card is below 0, so the search finds the first route to a range. */
static size_t next_route(const struct networks *networks, size_t i, const struct ip *ip)
{
	const struct network_route *route = &networks->routes.v[i];
	struct network_route sought = { .range = cidr_around(ip, route->range.bits), .on_link = route->on_link };
	const int order = ip_cmp(&sought.range.ip, &route->range.ip);

	if (order == 0)
		return i + 1;
	if (order < 0)
		sought.range.ip.family = UINT8_MAX; /* after all routes of this length */
	return sorted_place(&sought, networks->routes.v, networks->routes.n, sizeof(sought), route_order);
}

static bool turn_on(bool *flag)
{
	const bool was_off = !*flag;

	*flag = true;
	return was_off;
}

/* Several devices may lead to one network. A default route says nothing about a side, nor does a server on this machine. */
static bool see_server(struct networks *networks, const struct ip *server)
{
	const struct network_route *best = NULL;
	bool is_new = false;

	if (ips_have(&networks->own, server))
		return false;
	for (size_t i = 0; i < networks->routes.n; i = next_route(networks, i, server)) {
		struct network_route *route = &networks->routes.v[i];

		if (best && (route->range.bits != best->range.bits || route->on_link != best->on_link))
			break;
		if (route->range.bits && cidr_has(&route->range, server)) {
			best = route;
			is_new |= turn_on(&route->has_server);
		}
	}
	return is_new;
}

static bool see_service_address(struct networks *networks, const struct ip *address)
{
	bool is_new = false;

	for (size_t i = 0; i < networks->routes.n && networks->routes.v[i].on_link; i = next_route(networks, i, address))
		if (cidr_has(&networks->routes.v[i].range, address))
			is_new |= turn_on(&networks->routes.v[i].has_service_address);
	return is_new;
}

static bool see_nat(struct networks *networks, const struct vs_key *vs)
{
	bool is_new = turn_on(&networks->has_nat);

	if (vs->ip.family == AF_INET)
		is_new |= turn_on(&networks->has_nat4);
	if (vs_may_take_udp(vs))
		is_new |= turn_on(&networks->has_udp_nat);
	return is_new;
}

bool networks_see_server(struct networks *networks, const struct vs_key *vs, const struct ip *server)
{
	const bool is_new = see_nat(networks, vs);

	return see_server(networks, server) || is_new;
}

bool networks_see(struct networks *networks, const struct wanted_vs *vs, const struct ip *address)
{
	bool is_new = address && see_service_address(networks, address);

	if (vs->exposure == EXPOSURE_DIRECT || vs->exposure == EXPOSURE_HOST)
		return is_new;
	is_new |= see_nat(networks, &vs->key);
	for (size_t i = 0; i < vs->n_rs; i++)
		is_new |= see_server(networks, &vs->rs[i].key.ip);
	for (size_t i = 0; vs->in_maintenance && i < vs->in_maintenance->n; i++)
		is_new |= see_server(networks, &vs->in_maintenance->v[i].key.ip);
	return is_new;
}

static bool faces_clients(const struct networks *networks, int card)
{
	bool has_default_route = false, has_network = false, has_clients = false;

	for (size_t i = 0; i < networks->routes.n; i++) {
		const struct network_route *route = &networks->routes.v[i];

		if (route->range.ip.family != AF_INET)
			continue;
		has_default_route |= !route->range.bits;
		if (route->card != card)
			continue;
		if (route->has_server)
			return false;
		has_network = true;
		has_clients |= !route->range.bits || route->has_service_address;
	}
	return has_default_route ? has_clients : has_network;
}

static void add_server_network(struct sides *sides, const struct cidr *range)
{
	const size_t n = sides->n_server_networks;

	if (n < SIDES_MAX && (!n || memcmp(&sides->server_networks[n - 1], range, sizeof(*range)) != 0))
		sides->server_networks[sides->n_server_networks++] = *range;
}

void sides_of(const struct networks *networks, enum forwarding_owner owner, struct sides *ret)
{
	const bool is_closed = owner == FORWARDING_SLUICE || (owner == FORWARDING_NOBODY && networks->has_nat4);

	*ret = (struct sides){ .has_nat4 = networks->has_nat4, .has_udp_nat = networks->has_udp_nat };
	for (size_t i = 0; i < networks->routes.n && networks->routes.v[i].on_link; i++)
		if (networks->routes.v[i].has_server)
			add_server_network(ret, &networks->routes.v[i].range);
	for (size_t i = 0; is_closed && i < networks->devices.n && ret->n_client_devices < SIDES_MAX; i++)
		if (faces_clients(networks, networks->devices.v[i].card))
			memcpy(ret->client_devices[ret->n_client_devices++], networks->devices.v[i].name, SIDES_NAME);
}

bool sides_masquerade(const struct sides *sides, const struct wanted_vs *vs, const struct ip *client)
{
	for (size_t n = 0; vs->masquerades_neighbours && n < sides->n_server_networks; n++)
		for (size_t i = 0; i < vs->n_rs && cidr_has(&sides->server_networks[n], client); i++)
			if (cidr_has(&sides->server_networks[n], &vs->rs[i].key.ip))
				return true;
	return false;
}
