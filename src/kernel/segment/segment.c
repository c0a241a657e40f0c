/* Writes and reads the headers of IPv4, IPv6 and TCP. */
#include "kernel/segment/segment.h"

#include "kernel/segment/headers.h"

#include <netinet/in.h>
#include <string.h>

#define TCP_SIZE 20

size_t segment_write(const struct segment *s, uint8_t ret[SEGMENT_MAX])
{
	const uint32_t size = TCP_SIZE + s->n_options;
	const size_t head = put_ip_header(ret, &s->src, &s->dst, IPPROTO_TCP, size), ip = ip_size(&s->src);
	uint8_t *tcp = ret + head, *ips = tcp - 2 * ip;

	memset(tcp, 0, SEGMENT_MAX - head);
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
