/* Numbers in network byte order, checksums, and the headers of IPv4 and IPv6. Private to this folder. */
#pragma once
#include "base/ip.h"

#define IP4_SIZE 20
#define IP6_SIZE 40

void put16(uint8_t *p, uint32_t value);
void put32(uint8_t *p, uint32_t value);
uint16_t get16(const uint8_t *p);
uint32_t get32(const uint8_t *p);
uint32_t checksum(const uint8_t *p, size_t n, uint32_t sum); /* n is even */

/* Writes the header for size bytes of this protocol, and returns its length. It ends with the two addresses. */
size_t put_ip_header(uint8_t *p, const struct ip *src, const struct ip *dst, uint8_t protocol, uint32_t size);
