/* The error has the format of RFC 1191. */
#include "kernel/segment/too_large.h"

#include "kernel/segment/headers.h"

#include <netinet/in.h>
#include <string.h>

#define DONT_FRAGMENT 0x4000
#define OFFSET 0x1fff
#define UNREACHABLE 3
#define FRAGMENTATION_NEEDED 4
#define ICMP_SIZE 8
#define QUOTED 8 /* bytes after the IP header */

static bool is_one_host(const struct ip *ip)
{
	return ip->bytes[0] != 0 && !ip_is_loopback(ip) && !ip_is_multicast(ip) && get32(ip->bytes) != UINT32_MAX;
}

bool too_large_read(const uint8_t *packet, size_t n, struct too_large *ret)
{
	size_t head;

	if (n < IP4_SIZE || packet[0] >> 4 != 4 || (get16(packet + 6) & (DONT_FRAGMENT | OFFSET)) != DONT_FRAGMENT)
		return false;
	head = (size_t)(packet[0] & 15) * 4;
	if (head < IP4_SIZE || n < head + QUOTED)
		return false;
	if (packet[9] != PROTO_TCP && packet[9] != PROTO_UDP && packet[9] != PROTO_SCTP)
		return false;
	*ret = (struct too_large){
		.vs = { .ip.family = AF_INET, .proto = packet[9], .port = get16(packet + head + 2) },
		.client.family = AF_INET,
		.client_port = get16(packet + head),
		.length = get16(packet + 2),
		.n_head = (uint8_t)(head + QUOTED),
	};
	memcpy(ret->client.bytes, packet + 12, 4);
	memcpy(ret->vs.ip.bytes, packet + 16, 4);
	memcpy(ret->head, packet, ret->n_head);
	return is_one_host(&ret->client) && is_one_host(&ret->vs.ip);
}

size_t too_large_write_error(const struct too_large *packet, uint16_t mtu, uint8_t ret[TOO_LARGE_ERROR])
{
	const uint32_t size = ICMP_SIZE + packet->n_head;
	uint8_t *icmp = ret + put_ip_header(ret, &packet->vs.ip, &packet->client, IPPROTO_ICMP, size);

	memset(icmp, 0, ICMP_SIZE);
	icmp[0] = UNREACHABLE;
	icmp[1] = FRAGMENTATION_NEEDED;
	put16(icmp + 6, mtu);
	memcpy(icmp + ICMP_SIZE, packet->head, packet->n_head);
	put16(icmp + 2, checksum(icmp, size, 0));
	return IP4_SIZE + size;
}
