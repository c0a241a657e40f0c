/* Reads and writes tuples. */
#include "kernel/conntrack/tuple.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

void tuple_put_side(struct nlmsghdr *nlh, uint16_t tuple, bool src, const struct ip *ip, uint8_t proto, uint16_t port)
{
	const uint16_t v4 = src ? CTA_IP_V4_SRC : CTA_IP_V4_DST, v6 = src ? CTA_IP_V6_SRC : CTA_IP_V6_DST;
	struct nlattr *nest = mnl_attr_nest_start(nlh, tuple), *part = mnl_attr_nest_start(nlh, CTA_TUPLE_IP);

	mnl_attr_put(nlh, ip->family == AF_INET ? v4 : v6, ip_size(ip), ip->bytes);
	mnl_attr_nest_end(nlh, part);
	part = mnl_attr_nest_start(nlh, CTA_TUPLE_PROTO);
	mnl_attr_put_u8(nlh, CTA_PROTO_NUM, proto);
	mnl_attr_put_u16(nlh, src ? CTA_PROTO_SRC_PORT : CTA_PROTO_DST_PORT, htons(port));
	mnl_attr_nest_end(nlh, part);
	mnl_attr_nest_end(nlh, nest);
}

void tuple_put(struct nlmsghdr *nlh, uint16_t type, const struct tuple *tuple)
{
	const bool v4 = tuple->src.family == AF_INET;
	struct nlattr *nest = mnl_attr_nest_start(nlh, type), *part = mnl_attr_nest_start(nlh, CTA_TUPLE_IP);

	mnl_attr_put(nlh, v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, ip_size(&tuple->src), tuple->src.bytes);
	mnl_attr_put(nlh, v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, ip_size(&tuple->dst), tuple->dst.bytes);
	mnl_attr_nest_end(nlh, part);
	part = mnl_attr_nest_start(nlh, CTA_TUPLE_PROTO);
	mnl_attr_put_u8(nlh, CTA_PROTO_NUM, tuple->proto);
	mnl_attr_put_u16(nlh, CTA_PROTO_SRC_PORT, htons(tuple->src_port));
	mnl_attr_put_u16(nlh, CTA_PROTO_DST_PORT, htons(tuple->dst_port));
	mnl_attr_nest_end(nlh, part);
	mnl_attr_nest_end(nlh, nest);
}

static int get_ips(const struct nlattr *nest, uint8_t family, struct tuple *ret)
{
	static const struct nl_rule rules[] = {
		[CTA_IP_V4_SRC] = { 4, true, false },
		[CTA_IP_V4_DST] = { 4, true, false },
		[CTA_IP_V6_SRC] = { 16, true, false },
		[CTA_IP_V6_DST] = { 16, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	const bool v4 = family == AF_INET;

	if (nl_attrs_in(nest, rules, ARRAY_SIZE(rules), at) < 0 ||
	    nl_ip(at[v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC], family, &ret->src) < 0 ||
	    nl_ip(at[v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST], family, &ret->dst) < 0)
		return -EBADMSG;
	return 0;
}

int tuple_get(const struct nlattr *nest, uint8_t family, struct tuple *ret)
{
	static const struct nl_rule rules[] = {
		[CTA_TUPLE_IP] = { 4, true, true },
		[CTA_TUPLE_PROTO] = { 4, true, true },
	};
	static const struct nl_rule proto_rules[] = {
		[CTA_PROTO_NUM] = { 1, true, true },
		[CTA_PROTO_SRC_PORT] = { 2, true, false },
		[CTA_PROTO_DST_PORT] = { 2, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)], *proto[ARRAY_SIZE(proto_rules)];

	if (nl_attrs_in(nest, rules, ARRAY_SIZE(rules), at) < 0 || get_ips(at[CTA_TUPLE_IP], family, ret) < 0 ||
	    nl_attrs_in(at[CTA_TUPLE_PROTO], proto_rules, ARRAY_SIZE(proto_rules), proto) < 0)
		return -EBADMSG;
	ret->proto = nl_u8(proto[CTA_PROTO_NUM]);
	ret->src_port = ntohs(nl_u16(proto[CTA_PROTO_SRC_PORT]));
	ret->dst_port = ntohs(nl_u16(proto[CTA_PROTO_DST_PORT]));
	return 0;
}
