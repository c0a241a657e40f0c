/* Knows where each family keeps its address and port. Opens no socket. */
#include "base/sockaddr.h"

#include <string.h>

socklen_t sockaddr_make(const struct ip *ip, uint16_t port, union sockaddr_ip *ret)
{
	if (ip->family == AF_INET6) {
		ret->in6 = (struct sockaddr_in6){ .sin6_family = AF_INET6, .sin6_port = htons(port) };
		memcpy(&ret->in6.sin6_addr, ip->bytes, sizeof(ret->in6.sin6_addr));
		return sizeof(ret->in6);
	}
	ret->in = (struct sockaddr_in){ .sin_family = ip->family, .sin_port = htons(port) };
	memcpy(&ret->in.sin_addr, ip->bytes, sizeof(ret->in.sin_addr));
	return sizeof(ret->in);
}

uint16_t sockaddr_port(const union sockaddr_ip *address)
{
	return ntohs(address->sa.sa_family == AF_INET6 ? address->in6.sin6_port : address->in.sin_port);
}

struct ip sockaddr_to_ip(const struct sockaddr *address)
{
	struct ip ip = { 0 };

	if (address && address->sa_family == AF_INET) {
		ip.family = AF_INET;
		memcpy(ip.bytes, &((const struct sockaddr_in *)address)->sin_addr, ip_size(&ip));
	} else if (address && address->sa_family == AF_INET6) {
		ip.family = AF_INET6;
		memcpy(ip.bytes, &((const struct sockaddr_in6 *)address)->sin6_addr, ip_size(&ip));
	}
	return ip;
}

struct ip sockaddr_to_unmapped_ip(const struct sockaddr *address)
{
	const struct ip ip = sockaddr_to_ip(address);

	if (ip.family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&((const struct sockaddr_in6 *)address)->sin6_addr))
		return (struct ip){ AF_INET, { ip.bytes[12], ip.bytes[13], ip.bytes[14], ip.bytes[15] } };
	return ip;
}
