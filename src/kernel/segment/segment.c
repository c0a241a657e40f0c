/* Writes and reads the headers of IPv4, IPv6 and TCP. */
#include "kernel/segment/segment.h"

#include <netinet/in.h>
#include <string.h>

#define IP4_SIZE 20
#define IP6_SIZE 40
#define TCP_SIZE 20
#define HOPS 64

static void put16(uint8_t *p, uint32_t value)
{
	p[0] = (uint8_t)(value >> 8);
	p[1] = (uint8_t)value;
}

static void put32(uint8_t *p, uint32_t value)
{
	put16(p, value >> 16);
	put16(p + 2, value);
}

static uint16_t get16(const uint8_t *p)
{
	return (uint16_t)(p[0] << 8 | p[1]);
}

static uint32_t get32(const uint8_t *p)
{
	return (uint32_t)get16(p) << 16 | get16(p + 2);
}

/* n is even. */
static uint32_t checksum(const uint8_t *p, size_t n, uint32_t sum)
{
	for (size_t i = 0; i < n; i += 2)
		sum += get16(p + i);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return ~sum;
}

size_t segment_write(const struct segment *s, uint8_t ret[SEGMENT_MAX])
{
	const bool v4 = s->src.family == AF_INET;
	const size_t head = v4 ? IP4_SIZE : IP6_SIZE, ip = v4 ? 4 : 16;
	const uint32_t size = TCP_SIZE + s->n_options;
	uint8_t *tcp = ret + head, *ips = tcp - 2 * ip;

	memset(ret, 0, SEGMENT_MAX);
	memcpy(ips, s->src.bytes, ip);
	memcpy(ips + ip, s->dst.bytes, ip);
	if (v4) {
		ret[0] = 0x45;
		put16(ret + 2, IP4_SIZE + size);
		ret[6] = 0x40; /* do not fragment */
		ret[8] = HOPS;
		ret[9] = IPPROTO_TCP;
		put16(ret + 10, checksum(ret, IP4_SIZE, 0));
	} else {
		ret[0] = 0x60;
		put16(ret + 4, size);
		ret[6] = IPPROTO_TCP;
		ret[7] = HOPS;
	}
	put16(tcp, s->src_port);
	put16(tcp + 2, s->dst_port);
	put32(tcp + 4, s->seq);
	put32(tcp + 8, s->ack);
	tcp[12] = (uint8_t)(size / 4 << 4);
	tcp[13] = s->flags;
	put16(tcp + 14, s->window);
	memcpy(tcp + TCP_SIZE, s->options, s->n_options);
	put16(tcp + 16, checksum(ips, 2 * ip + size, IPPROTO_TCP + size));
	return head + size;
}

bool segment_read(const uint8_t *packet, size_t n, struct segment *ret)
{
	struct segment s = { 0 };
	size_t head, total;
	const uint8_t *tcp;

	if (n >= IP4_SIZE && packet[0] >> 4 == 4 && packet[9] == IPPROTO_TCP && !(get16(packet + 6) & 0x3fff)) {
		head = (size_t)(packet[0] & 15) * 4;
		total = get16(packet + 2);
		s.src.family = s.dst.family = AF_INET;
		memcpy(s.src.bytes, packet + 12, 4);
		memcpy(s.dst.bytes, packet + 16, 4);
	} else if (n >= IP6_SIZE && packet[0] >> 4 == 6 && packet[6] == IPPROTO_TCP) {
		head = IP6_SIZE;
		total = head + get16(packet + 4);
		s.src.family = s.dst.family = AF_INET6;
		memcpy(s.src.bytes, packet + 8, 16);
		memcpy(s.dst.bytes, packet + 24, 16);
	} else {
		return false;
	}
	if (head < IP4_SIZE || total > n || total < head + TCP_SIZE)
		return false;
	tcp = packet + head;
	if (head + (size_t)(tcp[12] >> 4) * 4 != total)
		return false;
	s.src_port = get16(tcp);
	s.dst_port = get16(tcp + 2);
	s.seq = get32(tcp + 4);
	s.ack = get32(tcp + 8);
	s.flags = tcp[13];
	s.window = get16(tcp + 14);
	s.n_options = (uint8_t)(total - head - TCP_SIZE);
	memcpy(s.options, tcp + TCP_SIZE, s.n_options);
	*ret = s;
	return true;
}

bool segment_backdate(struct segment *segment)
{
	static const uint8_t timestamp[] = { 1, 1, 8, 10 }; /* the layout of RFC 7323, appendix A */

	if (segment->n_options < sizeof(timestamp) + 8 || memcmp(segment->options, timestamp, sizeof(timestamp)) != 0)
		return false;
	segment->options[sizeof(timestamp)] -= 0x40; /* a quarter of its range */
	return true;
}
