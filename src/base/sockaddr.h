/* Converts between struct ip and the addresses of the socket interface. Ports are in host byte order. */
#pragma once
#include "base/ip.h"

#include <netinet/in.h>

union sockaddr_ip {
	struct sockaddr sa;
	struct sockaddr_in in;
	struct sockaddr_in6 in6;
};

socklen_t sockaddr_make(const struct ip *ip, uint16_t port, union sockaddr_ip *ret); /* returns its size */
uint16_t sockaddr_port(const union sockaddr_ip *address);

/* Family 0 for NULL, and for an address that is neither IPv4 nor IPv6. */
struct ip sockaddr_to_ip(const struct sockaddr *address);
/* The same, but ::ffff:10.0.0.1 is 10.0.0.1. A socket for both families shows its IPv4 clients that way. */
struct ip sockaddr_to_unmapped_ip(const struct sockaddr *address);
