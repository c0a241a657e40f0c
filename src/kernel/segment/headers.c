/* The parts that all packets of this folder share. */
#include "kernel/segment/headers.h"

#include <netinet/in.h>
#include <string.h>

#define HOPS 64

void put16(uint8_t *p, uint32_t value)
{
	p[0] = (uint8_t)(value >> 8);
	p[1] = (uint8_t)value;
}

void put32(uint8_t *p, uint32_t value)
{
	put16(p, value >> 16);
	put16(p + 2, value);
}

uint16_t get16(const uint8_t *p)
{
	return (uint16_t)(p[0] << 8 | p[1]);
}

uint32_t get32(const uint8_t *p)
{
	return (uint32_t)get16(p) << 16 | get16(p + 2);
}

uint32_t checksum(const uint8_t *p, size_t n, uint32_t sum)
{
	for (size_t i = 0; i < n; i += 2)
		sum += get16(p + i);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return ~sum;
}

size_t put_ip_header(uint8_t *p, const struct ip *src, const struct ip *dst, uint8_t protocol, uint32_t size)
{
	const size_t head = src->family == AF_INET ? IP4_SIZE : IP6_SIZE, ip = ip_size(src);

	memset(p, 0, head);
	memcpy(p + head - 2 * ip, src->bytes, ip);
	memcpy(p + head - ip, dst->bytes, ip);
	if (src->family == AF_INET) {
		p[0] = 0x45;
		put16(p + 2, IP4_SIZE + size);
		p[6] = 0x40; /* do not fragment */
		p[8] = HOPS;
		p[9] = protocol;
		put16(p + 10, checksum(p, IP4_SIZE, 0));
	} else {
		p[0] = 0x60;
		put16(p + 4, size);
		p[6] = protocol;
		p[7] = HOPS;
	}
	return head;
}
