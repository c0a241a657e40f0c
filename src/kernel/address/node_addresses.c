/* The node's addresses, without those of our devices, and the next hops of its routes. */
#include "kernel/address/node_addresses.h"

#include "base/file.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>

struct details {
	int device;
	bool is_local;
	uint32_t stamp;
};

struct reading {
	struct address *a;
	struct kernel_node *ret;
	size_t n_before;             /* of ret->ips */
	VEC(struct details) details; /* for each new one of ret->ips */
};

static bool is_node_ip(const struct address *a, int index, const struct ip *ip)
{
	if (index == a->index || index == a->fit_index)
		return false;
	return !ip_is_loopback(ip) && !(ip->family == AF_INET6 && ip_is_link_local(ip));
}

/* nlh: a message that address_get() has read. An optimistic address has its local route at once (addrconf_dad_begin()). */
static struct details details_of(const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [IFA_CACHEINFO] = { sizeof(struct ifa_cacheinfo), true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct ifa_cacheinfo times = { 0 };
	struct ifaddrmsg head;

	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) >= 0 && at[IFA_CACHEINFO])
		memcpy(&times, mnl_attr_get_payload(at[IFA_CACHEINFO]), sizeof(times));
	return (struct details){
		.device = (int)head.ifa_index,
		.is_local = !(head.ifa_flags & IFA_F_TENTATIVE) || head.ifa_flags & IFA_F_OPTIMISTIC,
		.stamp = times.cstamp,
	};
}

static int address_row(void *ctx, const struct nlmsghdr *nlh)
{
	struct reading *r = ctx;
	struct ip ip;
	int index, code = nlh->nlmsg_type == RTM_NEWADDR ? address_get(nlh, &index, &ip) : -EBADMSG;

	if (code == 0 && is_node_ip(r->a, index, &ip)) {
		r->details.n = r->ret->ips.n - r->n_before; /* the dump may have begun again */
		*vec_push(&r->details) = details_of(nlh);
		*vec_push(&r->ret->ips) = ip;
	}
	return code < 0 ? code : 0;
}

/* Any socket serves for these requests. A device that has just vanished announces nothing. */
static bool has_arp(int fd, int index)
{
	struct ifreq device = { .ifr_ifindex = index };

	return ioctl(fd, SIOCGIFNAME, &device) == 0 && ioctl(fd, SIOCGIFFLAGS, &device) == 0 &&
	       !(device.ifr_flags & (IFF_LOOPBACK | IFF_NOARP));
}

static int classify(const struct reading *r, struct err *err)
{
	bool arp = false, proxys = false;

	for (size_t i = 0; i < r->details.n && r->n_before + i < r->ret->ips.n; i++) {
		const struct details *details = &r->details.v[i];
		const struct ip ip = r->ret->ips.v[r->n_before + i];

		if (!i || details->device != r->details.v[i - 1].device) {
			const int code = address_is_proxys(r->a, details->device, &proxys, err);

			if (code)
				return code;
			arp = has_arp(r->a->nl.fd, details->device);
		}
		if (proxys)
			*vec_push(&r->ret->strays) = ip;
		if (arp)
			*vec_push(&r->ret->announced) = ip;
		if (details->is_local)
			*vec_push(&r->ret->locals) = (struct kernel_local){ ip, details->stamp };
	}
	return 0;
}

/* A route with several next hops has a list of them, each with its own attributes. */
static int take_hops(struct reading *r, uint8_t family, const struct nlattr *list)
{
	static const struct nl_rule rules[] = { [RTA_GATEWAY] = { 4, true, false } };
	const char *p = mnl_attr_get_payload(list), *end = p + mnl_attr_get_payload_len(list);
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct rtnexthop hop;

	for (; end - p >= (ptrdiff_t)sizeof(hop); p += RTNH_ALIGN(hop.rtnh_len)) {
		struct ip ip;

		memcpy(&hop, p, sizeof(hop));
		if (hop.rtnh_len < sizeof(hop) || hop.rtnh_len > end - p ||
		    nl_attrs(p + sizeof(hop), hop.rtnh_len - sizeof(hop), rules, ARRAY_SIZE(rules), at) < 0)
			return -EBADMSG;
		if (at[RTA_GATEWAY] && nl_ip(at[RTA_GATEWAY], family, &ip) == 0)
			*vec_push(&r->ret->gateways) = ip;
	}
	return 0;
}

static int route_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [RTA_GATEWAY] = { 4, true, false }, [RTA_MULTIPATH] = { 0, true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct reading *r = ctx;
	struct rtmsg head;
	struct ip ip;

	if (nlh->nlmsg_type != RTM_NEWROUTE || nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (at[RTA_GATEWAY] && nl_ip(at[RTA_GATEWAY], head.rtm_family, &ip) == 0 && !ip_is_link_local(&ip))
		*vec_push(&r->ret->gateways) = ip;
	return at[RTA_MULTIPATH] ? take_hops(r, head.rtm_family, at[RTA_MULTIPATH]) : 0;
}

/* Reads /proc/sys/net/ipv6/conf/DEVICE/disable_ipv6. A device that does not exist yet will get the value of
 * "default". Without either file, the kernel was booted with ipv6.disable=1. */
static bool is_ipv6_off(const char *device)
{
	char value[4];

	if (file_read(value, sizeof(value), "/proc/sys/net/ipv6/conf/%s/disable_ipv6", device) <= 0)
		(void)file_read(value, sizeof(value), "/proc/sys/net/ipv6/conf/default/disable_ipv6");
	return *value != '0';
}

int node_list(struct address *a, struct kernel_node *ret, struct err *err)
{
	const struct ifaddrmsg any = { .ifa_family = AF_UNSPEC };
	const struct rtmsg v4 = { .rtm_family = AF_INET }, v6 = { .rtm_family = AF_INET6 };
	struct reading r = { .a = a, .ret = ret, .n_before = ret->ips.n };
	int code;

	a->fit_index = (int)if_nametoindex(FIT_DEVICE);
	code = nl_dump(&a->nl, RTM_GETADDR, &any, sizeof(any), address_row, &r, &ret->ips.n, err);
	if (!code)
		code = nl_dump(&a->nl, RTM_GETROUTE, &v4, sizeof(v4), route_row, &r, &ret->gateways.n, err);
	if (!code)
		code = nl_dump(&a->nl, RTM_GETROUTE, &v6, sizeof(v6), route_row, &r, &ret->gateways.n, err);
	if (!code)
		code = classify(&r, err);
	if (code) {
		ret->ips.n = r.n_before;
		err_wrap(err, "list the node's addresses and routes");
	}
	free(r.details.v);
	ret->no_ipv6 = is_ipv6_off(a->device);
	return code;
}

static bool is_default_route(const struct nlmsghdr *nlh)
{
	struct rtmsg head;

	if ((nlh->nlmsg_type != RTM_NEWROUTE && nlh->nlmsg_type != RTM_DELROUTE) || mnl_nlmsg_get_payload_len(nlh) < sizeof(head))
		return false;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	return head.rtm_dst_len == 0;
}

bool node_changed(const struct address *a, const struct nlmsghdr *nlh)
{
	struct ip ip;
	int index, code;

	if (is_default_route(nlh))
		return true;
	if (nlh->nlmsg_type != RTM_NEWADDR && nlh->nlmsg_type != RTM_DELADDR)
		return false;
	code = address_get(nlh, &index, &ip);
	if (code == 0 && ip.family == AF_INET6 && nlh->nlmsg_type == RTM_DELADDR && address_foreign(a, nlh))
		return true; /* another process removed it from our device: IPv6 may be disabled now */
	return code < 0 || (code == 0 && is_node_ip(a, index, &ip));
}
