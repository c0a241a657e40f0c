/* Asks who has each service address and, only if a machine answers, who has each server's address. The requests come from
 * 0.0.0.0, as in RFC 5227, so they change no neighbour's cache. */
#include "kernel/inspect/arp_claims.h"

#include "base/mono.h"
#include "base/sockaddr.h"
#include "kernel/inspect/director.h"
#include "kernel/ipvs/survey.h"

#include <ifaddrs.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>

#define WAIT_MS 400
#define REQUESTS_MAX 256 /* in one burst */
#define REPLIES_MAX 1024

struct reply {
	struct ip ip;
	uint8_t mac[ETH_ALEN];
};

/* One Ethernet device. */
struct link {
	const char *name;
	struct sockaddr_ll own;
	const struct ifaddrs *all; /* of this machine */
	VEC(struct reply) replies; /* each once */
};

static bool is_on_link(const struct ifaddrs *a, int family)
{
	return a->ifa_addr && a->ifa_addr->sa_family == family && !(a->ifa_flags & (IFF_LOOPBACK | IFF_NOARP));
}

/* Only the first device in the address's network asks. That is the parent of keepalived's macvlan devices. */
static bool asks_for(const struct link *link, const struct ip *address)
{
	for (const struct ifaddrs *a = link->all; a; a = a->ifa_next) {
		const size_t length = strcspn(a->ifa_name, ":");
		struct cidr network;

		if (!is_on_link(a, AF_INET))
			continue;
		network = director_network_of(a);
		if (cidr_has(&network, address))
			return length == strlen(link->name) && memcmp(a->ifa_name, link->name, length) == 0;
	}
	return false;
}

static bool is_own(const struct link *link, const struct ip *address)
{
	for (const struct ifaddrs *a = link->all; a; a = a->ifa_next) {
		struct ip own;

		if (!is_on_link(a, AF_INET))
			continue;
		own = sockaddr_to_ip(a->ifa_addr);
		if (ip_equal(&own, address))
			return true;
	}
	return false;
}

/* mac NULL: from any machine. */
static size_t count_replies(const struct link *link, const struct ip *ip, const uint8_t *mac)
{
	size_t n = 0;

	for (size_t i = 0; i < link->replies.n; i++)
		if (ip_equal(&link->replies.v[i].ip, ip) && (!mac || memcmp(link->replies.v[i].mac, mac, ETH_ALEN) == 0))
			n++;
	return n;
}

static void send_request(int fd, const struct link *link, const struct ip *address)
{
	struct ether_arp request = { .ea_hdr = { htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST) } };
	struct sockaddr_ll everybody = link->own;

	memcpy(request.arp_sha, link->own.sll_addr, ETH_ALEN);
	memcpy(request.arp_tpa, address->bytes, sizeof(request.arp_tpa));
	memset(everybody.sll_addr, 0xff, ETH_ALEN);
	(void)sendto(fd, &request, sizeof(request), 0, (const struct sockaddr *)&everybody, sizeof(everybody));
}

static void receive_reply(int fd, struct link *link, const struct ips *asked)
{
	struct reply reply = { .ip.family = AF_INET };
	struct ether_arp packet;

	if (recv(fd, &packet, sizeof(packet), MSG_DONTWAIT) != sizeof(packet) || packet.arp_op != htons(ARPOP_REPLY))
		return;
	memcpy(reply.ip.bytes, packet.arp_spa, sizeof(packet.arp_spa));
	memcpy(reply.mac, packet.arp_sha, ETH_ALEN);
	if (ips_have(asked, &reply.ip) && link->replies.n < REPLIES_MAX && !count_replies(link, &reply.ip, reply.mac))
		*vec_push(&link->replies) = reply;
}

static void ask(struct link *link, struct ips *addresses)
{
	const struct mono end = mono_after(mono_now(), WAIT_MS);
	CLEANUP(close_p) int fd = -1;

	if (!addresses->list.n)
		return;
	fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0 || bind(fd, (const struct sockaddr *)&link->own, sizeof(link->own)) < 0)
		return;
	ips_sort(addresses);
	for (size_t i = 0; i < addresses->list.n && i < REQUESTS_MAX; i++)
		send_request(fd, link, &addresses->list.v[i]);
	for (int64_t left_ms = WAIT_MS; left_ms > 0; left_ms = end.ms - mono_now().ms)
		if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, (int)left_ms) > 0)
			receive_reply(fd, link, addresses);
}

static bool may_claim(const struct link *link, const struct ipvs_server *server)
{
	if (!forwarding_is_direct(&server->rs.attrs.forwarding) || vs_mark(&server->vs))
		return false;
	if (server->vs.ip.family != AF_INET || server->rs.key.ip.family != AF_INET)
		return false;
	return asks_for(link, &server->vs.ip) && !is_own(link, &server->rs.key.ip);
}

/* A standby hears one answer from the active director, which may be a server too. */
static bool is_contested(const struct link *link, const struct ip *address, bool answers_itself)
{
	const size_t expected = answers_itself || is_own(link, address) ? 0 : 1;

	return count_replies(link, address, NULL) > expected;
}

static void add_claim(const struct link *link, const struct ipvs_server *server, struct arp_claims *ret)
{
	struct arp_claim claim = { .address = server->vs.ip, .server = server->rs.key.ip };

	for (size_t i = 0; i < ret->list.n; i++)
		if (ip_equal(&ret->list.v[i].server, &claim.server))
			return;
	for (size_t i = 0; i < link->replies.n; i++) {
		const struct reply *reply = &link->replies.v[i];

		if (!ip_equal(&reply->ip, &claim.server) || !count_replies(link, &claim.address, reply->mac))
			continue;
		memcpy(claim.mac, reply->mac, ETH_ALEN);
		(void)snprintf(claim.device, sizeof(claim.device), "%s", link->name);
		*vec_push(&ret->list) = claim;
		return;
	}
}

static void search_link(struct link *link, const struct ipvs_servers *table, bool answers_itself, struct arp_claims *ret)
{
	CLEANUP(ipvs_servers_fini) struct ipvs_servers suspects = { 0 };
	struct ips addresses = { 0 };

	for (size_t i = 0; i < table->list.n; i++)
		if (may_claim(link, &table->list.v[i]))
			*vec_push(&addresses.list) = table->list.v[i].vs.ip;
	ask(link, &addresses);
	addresses.list.n = 0;
	for (size_t i = 0; i < table->list.n; i++) {
		const struct ipvs_server *server = &table->list.v[i];

		if (may_claim(link, server) && is_contested(link, &server->vs.ip, answers_itself)) {
			*vec_push(&suspects.list) = *server;
			*vec_push(&addresses.list) = server->rs.key.ip;
		}
	}
	ask(link, &addresses);
	for (size_t i = 0; i < suspects.list.n; i++)
		add_claim(link, &suspects.list.v[i], ret);
	free(addresses.list.v);
}

struct arp_claims arp_claims_find(bool answers_itself)
{
	CLEANUP(ipvs_servers_fini) struct ipvs_servers table = { 0 };
	struct arp_claims claims = { 0 };
	struct ifaddrs *all;
	struct err err;

	if (survey_read_servers(&table, &err) < 0 || !table.list.n || getifaddrs(&all) < 0)
		return claims;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		struct link link = { .name = a->ifa_name, .all = all };

		if (!is_on_link(a, AF_PACKET))
			continue;
		memcpy(&link.own, a->ifa_addr, sizeof(link.own));
		link.own.sll_protocol = htons(ETH_P_ARP);
		if (link.own.sll_hatype == ARPHRD_ETHER)
			search_link(&link, &table, answers_itself, &claims);
		free(link.replies.v);
	}
	freeifaddrs(all);
	return claims;
}
