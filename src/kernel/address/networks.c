/* Two dumps of rtnetlink. A route names the card of its device, so the devices come first. */
#include "kernel/address/networks.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>

#define ROUTES_MAX 1024 /* further ones count only if they are default routes, or have no gateway */

static bool is_macvlan(const struct nlattr *link_info)
{
	static const struct nl_rule rules[] = { [IFLA_INFO_KIND] = { 1, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	return link_info && nl_attrs_in(link_info, rules, ARRAY_SIZE(rules), at) == 0 &&
	       (nl_is(at[IFLA_INFO_KIND], "macvlan") || nl_is(at[IFLA_INFO_KIND], "ipvlan"));
}

static int device_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[IFLA_IFNAME] = { 1, true, true },
		[IFLA_LINK] = { 4, true, false },
		[IFLA_LINKINFO] = { 0, true, false },
		[IFLA_LINK_NETNSID] = { 4, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct network_device device = { 0 };
	struct networks *ret = ctx;
	struct ifinfomsg head;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0 ||
	    nl_str(at[IFLA_IFNAME], device.name, sizeof(device.name)) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	device.index = device.card = head.ifi_index;
	device.has_arp = !(head.ifi_flags & IFF_NOARP);
	if (at[IFLA_LINK] && !at[IFLA_LINK_NETNSID] && is_macvlan(at[IFLA_LINKINFO]))
		device.card = (int)nl_u32(at[IFLA_LINK]);
	if (!(head.ifi_flags & IFF_LOOPBACK))
		*vec_push(&ret->devices) = device;
	return 0;
}

static void add_route(struct networks *ret, const struct cidr *range, int index, bool has_gateway)
{
	if (has_gateway && range->bits && ret->routes.n >= ROUTES_MAX)
		return;
	for (size_t i = 0; i < ret->devices.n; i++) {
		const struct network_device *device = &ret->devices.v[i];
		const bool on_link = !has_gateway && device->has_arp && range->bits;

		if (device->index == index)
			*vec_push(&ret->routes) =
				(struct network_route){ .range = *range, .card = device->card, .on_link = on_link };
	}
}

static int add_hops(struct networks *ret, const struct cidr *range, const struct nlattr *list)
{
	const char *p = mnl_attr_get_payload(list), *end = p + mnl_attr_get_payload_len(list);
	struct rtnexthop hop;

	for (; end - p >= (ptrdiff_t)sizeof(hop); p += RTNH_ALIGN(hop.rtnh_len)) {
		memcpy(&hop, p, sizeof(hop));
		if (hop.rtnh_len < sizeof(hop))
			return -EBADMSG;
		add_route(ret, range, hop.rtnh_ifindex, true);
	}
	return 0;
}

static int route_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[RTA_DST] = { 0, true, false },       [RTA_OIF] = { 4, true, false }, [RTA_GATEWAY] = { 0, true, false },
		[RTA_MULTIPATH] = { 0, true, false }, [RTA_VIA] = { 0, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct rtmsg head;
	struct cidr range;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	range = (struct cidr){ .ip.family = head.rtm_family, .bits = head.rtm_dst_len };
	if (head.rtm_type != RTN_UNICAST || (head.rtm_family != AF_INET && head.rtm_family != AF_INET6) ||
	    head.rtm_flags & RTM_F_CLONED)
		return 0;
	if (at[RTA_DST] && nl_ip(at[RTA_DST], head.rtm_family, &range.ip) < 0)
		return -EBADMSG;
	if (at[RTA_MULTIPATH])
		return add_hops(ctx, &range, at[RTA_MULTIPATH]);
	add_route(ctx, &range, (int)nl_u32(at[RTA_OIF]), at[RTA_GATEWAY] || at[RTA_VIA]);
	return 0;
}

int networks_list(struct nl_sock *nl, struct networks *ret, struct err *err)
{
	const struct ifinfomsg any_device = { .ifi_family = AF_UNSPEC };
	const struct rtmsg any_route = { .rtm_family = AF_UNSPEC };
	int code = nl_dump(nl, RTM_GETLINK, &any_device, sizeof(any_device), device_row, ret, &ret->devices.n, err);

	if (!code)
		code = nl_dump(nl, RTM_GETROUTE, &any_route, sizeof(any_route), route_row, ret, &ret->routes.n, err);
	if (code)
		err_wrap(err, "list the node's devices and routes");
	networks_sort(ret);
	return code;
}
