/* Parses and compares address ranges. */
#include "base/cidr.h"

#include "base/text.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

struct cidr cidr_around(const struct ip *ip, unsigned bits)
{
	struct cidr cidr = { *ip, (uint8_t)bits };

	for (size_t i = bits / 8; i < sizeof(ip->bytes); i++)
		cidr.ip.bytes[i] &= (uint8_t)(i == bits / 8 ? 0xff00 >> (bits % 8) : 0);
	return cidr;
}

int cidr_parse(const char *text, struct cidr *ret_cidr)
{
	CLEANUP(free_p) char *copy = xstrdup(text);
	char *slash = strchr(copy, '/');
	struct cidr cidr;
	unsigned bits = 0, mapped = 0;

	if (!slash)
		return -EINVAL;
	*slash++ = 0;
	if (ip_parse(copy, &cidr.ip) < 0 || !*slash || strlen(slash) > 3 || (slash[0] == '0' && slash[1]))
		return -EINVAL;
	for (; *slash; slash++) {
		if (*slash < '0' || *slash > '9')
			return -EINVAL;
		bits = bits * 10 + (unsigned)(*slash - '0');
	}
	if (cidr.ip.family == AF_INET && strchr(copy, ':'))
		mapped = 96; /* ::ffff:10.0.0.0/104 is 10.0.0.0/8 */
	if (bits < mapped || bits - mapped > ip_size(&cidr.ip) * 8)
		return -EINVAL;
	*ret_cidr = cidr_around(&cidr.ip, bits - mapped);
	return 0;
}

int cidrs_parse(const char *text, struct cidrs *ret_cidrs, struct err *err)
{
	CLEANUP(free_p) char *copy = xstrdup(text);
	char *save = NULL;

	for (char *item = strtok_r(copy, ", \t", &save); item; item = strtok_r(NULL, ", \t", &save)) {
		struct cidr cidr;

		if (cidr_parse(item, &cidr) < 0)
			return err_set(err, -EINVAL, "\"%s\" is not an address range like 10.0.0.0/8", item);
		*vec_push(&ret_cidrs->list) = cidr;
	}
	return 0;
}

bool cidr_has(const struct cidr *cidr, const struct ip *ip)
{
	struct cidr around;

	if (ip->family != cidr->ip.family)
		return false;
	around = cidr_around(ip, cidr->bits);
	return ip_equal(&around.ip, &cidr->ip);
}

bool cidrs_have(const struct cidrs *cidrs, const struct ip *ip)
{
	for (size_t i = 0; cidrs && i < cidrs->list.n; i++)
		if (cidr_has(&cidrs->list.v[i], ip))
			return true;
	return false;
}
