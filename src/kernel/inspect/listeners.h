/* The listening TCP sockets of this network namespace. */
#pragma once
#include "base/ip.h"

struct tcp_listener {
	struct ip ip;
	uint16_t port; /* host byte order */
	uint32_t uid;
	uint64_t inode;
};
struct tcp_listeners {
	VEC(struct tcp_listener) rows;
};

/* Appends them; none if they cannot be read. owned: free(ret->rows.v) */
void tcp_listeners_read(struct tcp_listeners *ret);
