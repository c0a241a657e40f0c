/* The sockets of this network namespace. */
#pragma once
#include "core/model/node_facts.h"

#define KUBE_PROXY_PORT 10256 /* of its health endpoint */
#define KUBE_PROXY_METRICS_PORT 10249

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
/* Adds the local addresses of connected TCP and UDP sockets; none if they cannot be read. The kernel walks all its sockets. */
void socket_sources_read(struct ips *ret);
bool tcp_port_is_taken(uint16_t port);
bool vrrp_socket_exists(void); /* a VRRP daemon has one, also on a standby */
