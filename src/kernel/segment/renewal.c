/* Only a packet changes the timer of a flow (udp_state_transition()). This one looks like the server's reply to IPVS, which reads
 * only its ports. It takes the route to the loopback address, and IPVS gives such a reply no other (ip_vs_route_me_harder()).
 * Its header claims a byte that it does not have, so conntrack ignores it, and UDP discards it before it looks for a socket.
 * That counts in the node's UDP InErrors. */
#include "kernel/segment/renewal.h"

#include "kernel/segment/headers.h"

#include <netinet/in.h>

#define UDP_SIZE 8

static const struct ip *loopback(uint8_t family)
{
	static const struct ip v4 = { AF_INET, { 127, 0, 0, 1 } }, v6 = { AF_INET6, { [15] = 1 } };

	return family == AF_INET ? &v4 : &v6;
}

bool renewal_is_possible(const struct raw *raw, uint8_t family)
{
	return raw_has_route(raw, loopback(family), loopback(family));
}

void renewal_send(const struct raw *raw, const struct rs_key *server, const struct ip *client, uint16_t client_port)
{
	uint8_t packet[IP6_SIZE + UDP_SIZE] = { 0 };
	size_t head;

	if (server->ip.family != client->family)
		return; /* a tunnel */
	head = put_ip_header(packet, &server->ip, client, IPPROTO_UDP, UDP_SIZE);
	put16(packet + head, server->port);
	put16(packet + head + 2, client_port);
	put16(packet + head + 4, UDP_SIZE + 1);
	(void)raw_send_packet(raw, loopback(client->family), loopback(client->family), (struct iovec){ packet, head + UDP_SIZE });
}
