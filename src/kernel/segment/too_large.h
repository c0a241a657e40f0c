/* The head of an IPv4 packet that may be too large for its route, and the ICMP error for it, as bytes. No I/O. */
#pragma once
#include "core/model/types.h"

#define TOO_LARGE_HEAD 68 /* bytes: the IP header with all options, and 8 more */
#define TOO_LARGE_ERROR (28 + TOO_LARGE_HEAD)

struct too_large {
	struct vs_key vs;
	struct ip client;
	uint16_t client_port;
	uint16_t length; /* of the whole packet */
	uint8_t n_head;
	uint8_t head[TOO_LARGE_HEAD];
};

/* False: no such error may be sent about it (RFC 1122, 3.2.2). Only the caller can know a network's broadcast address. */
MUST_CHECK bool too_large_read(const uint8_t *packet, size_t n, struct too_large *ret);
/* "Fragmentation needed", from the packet's destination. Returns the length. */
size_t too_large_write_error(const struct too_large *packet, uint16_t mtu, uint8_t ret[TOO_LARGE_ERROR]);
