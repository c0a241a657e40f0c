/* Local routes as messages. They use the loopback device, except beside Calico: another device can have IPv6
 * routes only while it is up, and the kernel drops all its IPv4 routes with its last address. */
#include "kernel/address/route.h"

#include <errno.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <string.h>

#define ROOM 256
#define LOOPBACK 1 /* the index of lo, in each network namespace */
/* Lower in priority than the route that the kernel makes for an address (0). So both can exist, and either
 * can go without a gap. */
#define METRIC 83
#define PARKING 0x83838383u /* the id of our next hop. The kernel and routing daemons use much lower ones */
static const uint32_t metrics[] = { [ROUTE_BINDING] = METRIC, [ROUTE_FRONT] = 0, [ROUTE_STANDBY] = METRIC + 1 };

int route_get(const struct nlmsghdr *nlh, struct route *ret)
{
	static const struct nl_rule rules[] = {
		[RTA_DST] = { 4, true, false }, [RTA_OIF] = { 4, true, false }, [RTA_PREFSRC] = { 4, true, false },
		[RTA_PRIORITY] = { 4, true, false }, [RTA_NH_ID] = { 4, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct route route = { 0 };
	struct rtmsg head;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.rtm_protocol != ROUTE_PROTOCOL || head.rtm_type != RTN_LOCAL || !at[RTA_DST])
		return 1;
	if (nl_ip(at[RTA_DST], head.rtm_family, &route.to.ip) < 0 || head.rtm_dst_len > ip_size(&route.to.ip) * 8 ||
	    (at[RTA_PREFSRC] && nl_ip(at[RTA_PREFSRC], head.rtm_family, &route.source) < 0))
		return -EBADMSG;
	route.to.bits = head.rtm_dst_len;
	if (at[RTA_OIF] && nl_u32(at[RTA_OIF]) != LOOPBACK)
		route.device = (int)nl_u32(at[RTA_OIF]);
	route.parked = at[RTA_NH_ID] != NULL;
	for (size_t role = 0; role < ARRAY_SIZE(metrics); role++)
		if (metrics[role] == (at[RTA_PRIORITY] ? nl_u32(at[RTA_PRIORITY]) : 0))
			route.role = (enum route_role)role;
	*ret = route;
	return 0;
}

static int route_row(void *ctx, const struct nlmsghdr *nlh)
{
	struct route route;
	int code = nlh->nlmsg_type == RTM_NEWROUTE ? route_get(nlh, &route) : -EBADMSG;

	if (code == 0)
		*vec_push(&((struct routes *)ctx)->rows) = route;
	return code < 0 ? code : 0;
}

static int list_family(struct nl_sock *nl, uint8_t family, struct routes *ret, struct err *err)
{
	const struct rtmsg head = { .rtm_family = family, .rtm_protocol = ROUTE_PROTOCOL, .rtm_type = RTN_LOCAL };
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	struct nlmsghdr *nlh = nl_batch_put(&batch, RTM_GETROUTE, NLM_F_DUMP, &head, sizeof(head), ROOM);
	int code;

	/* The socket is strict (netlink.c), so the kernel filters by protocol: a node may have very many
	 * routes of other programs. */
	mnl_attr_put_u32(nlh, RTA_TABLE, RT_TABLE_LOCAL);
	nl_batch_end(&batch, nlh);
	code = nl_list(nl, &batch, route_row, ret, &ret->rows.n, err);
	return code == -ENOENT ? 0 : code; /* no such table: no routes */
}

int route_list(struct nl_sock *nl, struct routes *ret, struct err *err)
{
	int code = list_family(nl, AF_INET, ret, err);

	if (!code)
		code = list_family(nl, AF_INET6, ret, err);
	if (code)
		err_wrap(err, "list local routes");
	return code;
}

void route_put(struct nl_batch *batch, enum route_act act, const struct route *route)
{
	static const uint16_t flags[] = { [ROUTE_ADD] = NLM_F_CREATE | NLM_F_EXCL, [ROUTE_SET] = NLM_F_CREATE | NLM_F_REPLACE, [ROUTE_DEL] = 0 };
	const struct ip *ip = &route->to.ip;
	const struct rtmsg head = {
		.rtm_family = ip->family,
		.rtm_dst_len = route->to.bits,
		.rtm_table = RT_TABLE_LOCAL,
		.rtm_protocol = ROUTE_PROTOCOL,
		.rtm_scope = RT_SCOPE_HOST,
		.rtm_type = RTN_LOCAL,
	};
	/* With neither NLM_F_EXCL nor NLM_F_APPEND, a route comes before others of its metric. */
	const uint16_t how = act == ROUTE_ADD && route->role == ROUTE_FRONT ? NLM_F_CREATE : flags[act];
	struct nlmsghdr *nlh = nl_batch_put(batch, act == ROUTE_DEL ? RTM_DELROUTE : RTM_NEWROUTE, how, &head, sizeof(head), ROOM);

	mnl_attr_put(nlh, RTA_DST, ip_size(ip), ip->bytes);
	if (act != ROUTE_DEL && route->parked)
		mnl_attr_put_u32(nlh, RTA_NH_ID, PARKING);
	else if (act != ROUTE_DEL)
		mnl_attr_put_u32(nlh, RTA_OIF, route->device ? (uint32_t)route->device : LOOPBACK);
	mnl_attr_put_u32(nlh, RTA_PRIORITY, metrics[route->role]);
	if (act != ROUTE_DEL && route->source.family)
		mnl_attr_put(nlh, RTA_PREFSRC, ip_size(&route->source), route->source.bytes);
	nl_batch_end(batch, nlh);
}

void route_put_parking(struct nl_batch *batch, int index)
{
	const struct nhmsg head = { .nh_family = AF_INET, .nh_protocol = index ? ROUTE_PROTOCOL : 0 };
	const uint16_t flags = index ? NLM_F_CREATE | NLM_F_REPLACE : 0;
	struct nlmsghdr *nlh = nl_batch_put(batch, index ? RTM_NEWNEXTHOP : RTM_DELNEXTHOP, flags, &head, sizeof(head), ROOM);

	mnl_attr_put_u32(nlh, NHA_ID, PARKING);
	if (index)
		mnl_attr_put_u32(nlh, NHA_OIF, (uint32_t)index);
	nl_batch_end(batch, nlh);
}

bool route_foreign(const struct nl_sock *nl, const struct nlmsghdr *nlh)
{
	struct rtmsg head;

	if ((nlh->nlmsg_type != RTM_NEWROUTE && nlh->nlmsg_type != RTM_DELROUTE) || nlh->nlmsg_pid == nl->port)
		return false;
	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(head))
		return true;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	return head.rtm_protocol == ROUTE_PROTOCOL && head.rtm_type == RTN_LOCAL;
}
