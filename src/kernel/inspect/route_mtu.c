/* Uses the route's own MTU, configured or learned from a router, and falls back to the device's. */
#include "kernel/inspect/route_mtu.h"

#include "kernel/route_lookup.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>

#define JUMBO_MTU 9216

struct reading {
	uint32_t mtu, device;
};

static int route_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [RTA_OIF] = { 4, true, false }, [RTA_METRICS] = { 0, true, false } };
	static const struct nl_rule metric_rules[] = { [RTAX_MTU] = { 4, true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)], *metrics[ARRAY_SIZE(metric_rules)] = { NULL };
	struct reading *ret = ctx;
	struct rtmsg head;

	if (nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0 ||
	    (at[RTA_METRICS] && nl_attrs_in(at[RTA_METRICS], metric_rules, ARRAY_SIZE(metric_rules), metrics) < 0))
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (head.rtm_type == RTN_UNICAST)
		*ret = (struct reading){ nl_u32(metrics[RTAX_MTU]), nl_u32(at[RTA_OIF]) };
	return 0;
}

/* Any socket serves for these requests. */
uint32_t device_mtu(const struct nl_sock *nl, uint32_t index)
{
	const int fd = nl->fd;
	struct ifreq device = { .ifr_ifindex = (int)index };

	return ioctl(fd, SIOCGIFNAME, &device) == 0 && ioctl(fd, SIOCGIFMTU, &device) == 0 ? (uint32_t)device.ifr_mtu : 0;
}

uint32_t route_mtu(struct nl_sock *nl, const struct ip *to)
{
	struct reading route = { 0 };

	if (!route_lookup(nl, to, route_row, &route))
		return 0;
	return route.mtu ? route.mtu : device_mtu(nl, route.device);
}

uint32_t widest_device_mtu(const struct nl_sock *nl)
{
	struct if_nameindex *all = if_nameindex();
	uint32_t widest = 0;

	for (const struct if_nameindex *device = all; device && device->if_index; device++) {
		const uint32_t mtu = device_mtu(nl, device->if_index);

		if (mtu > widest && mtu <= JUMBO_MTU)
			widest = mtu;
	}
	if (all)
		if_freenameindex(all);
	return widest;
}
