/* Builds the request, and leaves the meaning of the route to the caller. */
#include "kernel/route_lookup.h"

#include "base/ip.h"
#include "kernel/netlink_attr.h"

#include <errno.h>
#include <string.h>

#define ROOM 64

bool route_lookup(struct nl_sock *nl, const struct ip *to, int (*row)(void *ctx, const struct nlmsghdr *nlh), void *ctx)
{
	const struct rtmsg head = { .rtm_family = to->family, .rtm_dst_len = (uint8_t)(ip_size(to) * 8) };
	CLEANUP(nl_batch_fini) struct nl_batch request = { 0 };
	struct nlmsghdr *nlh = nl_batch_put(&request, RTM_GETROUTE, NLM_F_ACK, &head, sizeof(head), ROOM);

	mnl_attr_put(nlh, RTA_DST, ip_size(to), to->bytes);
	nl_batch_end(&request, nlh);
	return nl_read(nl, &request, &(struct nl_reader){ row, NULL, ctx }, NULL) == 0;
}

static int head_row(void *head, const struct nlmsghdr *nlh)
{
	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(struct rtmsg))
		return -EBADMSG;
	memcpy(head, mnl_nlmsg_get_payload(nlh), sizeof(struct rtmsg));
	return 0;
}

bool route_lookup_head(struct nl_sock *nl, const struct ip *to, struct rtmsg *ret)
{
	*ret = (struct rtmsg){ 0 };
	return route_lookup(nl, to, head_row, ret);
}

static int source_row(void *source, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [RTA_PREFSRC] = { 4, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct rtmsg head;

	if (head_row(&head, nlh) < 0 || nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	return nl_ip(at[RTA_PREFSRC], head.rtm_family, source);
}

bool route_lookup_source(struct nl_sock *nl, const struct ip *to, struct ip *ret)
{
	*ret = (struct ip){ 0 };
	return route_lookup(nl, to, source_row, ret) && ret->family;
}
