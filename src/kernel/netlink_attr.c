/* Checks the size of each attribute before it is read. */
#include "kernel/netlink_attr.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>

int nl_attrs(const void *p, size_t n, const struct nl_rule *rules, size_t n_rules, const struct nlattr **ret)
{
	const struct nlattr *attr = p;
	size_t left = n;

	memset(ret, 0, n_rules * sizeof(*ret));
	while (left >= sizeof(*attr)) {
		size_t size = MNL_ALIGN(attr->nla_len), type = mnl_attr_get_type(attr);

		if (attr->nla_len < sizeof(*attr) || attr->nla_len > left)
			return -EBADMSG;
		if (type < n_rules && rules[type].wanted) {
			if (mnl_attr_get_payload_len(attr) < rules[type].min)
				return -EBADMSG;
			ret[type] = attr;
		}
		left -= size < left ? size : left;
		attr = (const struct nlattr *)((const char *)attr + size);
	}
	for (size_t i = 0; i < n_rules; i++)
		if (rules[i].required && !ret[i])
			return -EBADMSG;
	return 0;
}

int nl_attrs_of(const struct nlmsghdr *nlh, size_t head_size, const struct nl_rule *rules, size_t n_rules,
		const struct nlattr **ret)
{
	size_t n = mnl_nlmsg_get_payload_len(nlh), head = MNL_ALIGN(head_size);

	if (n < head)
		return -EBADMSG;
	return nl_attrs((const char *)mnl_nlmsg_get_payload(nlh) + head, n - head, rules, n_rules, ret);
}

int nl_attrs_in(const struct nlattr *nest, const struct nl_rule *rules, size_t n_rules, const struct nlattr **ret)
{
	return nl_attrs(mnl_attr_get_payload(nest), mnl_attr_get_payload_len(nest), rules, n_rules, ret);
}

int nl_each(const struct nlattr *list, int (*row)(void *ctx, const struct nlattr *elem), void *ctx)
{
	const char *p = mnl_attr_get_payload(list), *end = p + mnl_attr_get_payload_len(list);
	const struct nlattr *attr;
	int code = 0;

	for (; !code && end - p >= (ptrdiff_t)sizeof(*attr); p += MNL_ALIGN(attr->nla_len)) {
		attr = (const struct nlattr *)p;
		if (attr->nla_len < sizeof(*attr) || attr->nla_len > end - p)
			return -EBADMSG;
		if (mnl_attr_get_type(attr) == NL_LIST_ELEM)
			code = row(ctx, attr);
	}
	return code;
}

void nl_put_be32(struct nlmsghdr *nlh, uint16_t type, uint32_t value)
{
	mnl_attr_put_u32(nlh, type, htonl(value));
}

uint8_t nl_u8(const struct nlattr *attr)
{
	return attr ? *(const uint8_t *)mnl_attr_get_payload(attr) : 0;
}

uint16_t nl_u16(const struct nlattr *attr)
{
	uint16_t v = 0;

	if (attr)
		memcpy(&v, mnl_attr_get_payload(attr), sizeof(v));
	return v;
}

uint32_t nl_u32(const struct nlattr *attr)
{
	uint32_t v = 0;

	if (attr)
		memcpy(&v, mnl_attr_get_payload(attr), sizeof(v));
	return v;
}

int nl_ip(const struct nlattr *attr, uint8_t family, struct ip *ret)
{
	struct ip ip = { .family = family };

	if (!attr || !ip_size(&ip) || mnl_attr_get_payload_len(attr) < ip_size(&ip))
		return -EBADMSG;
	memcpy(ip.bytes, mnl_attr_get_payload(attr), ip_size(&ip));
	*ret = ip;
	return 0;
}

int nl_str(const struct nlattr *attr, char *ret, size_t size)
{
	size_t n = strnlen(mnl_attr_get_payload(attr), mnl_attr_get_payload_len(attr));

	if (n >= size)
		return -EBADMSG;
	memset(ret, 0, size);
	memcpy(ret, mnl_attr_get_payload(attr), n);
	return 0;
}

bool nl_is(const struct nlattr *attr, const char *s)
{
	size_t n = strlen(s);

	return attr && strnlen(mnl_attr_get_payload(attr), mnl_attr_get_payload_len(attr)) == n &&
	       memcmp(mnl_attr_get_payload(attr), s, n) == 0;
}
