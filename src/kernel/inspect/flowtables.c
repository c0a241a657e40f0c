/* The kernel lists flowtables apart from the rules, and counts the rules that refer to each. */
#include "kernel/inspect/flowtables.h"

#include "base/hash.h"
#include "kernel/filter/sets.h"
#include "kernel/netlink.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

static int add_row(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[NFTA_FLOWTABLE_TABLE] = { 1, true, true },
		[NFTA_FLOWTABLE_USE] = { 4, true, true },
		[NFTA_FLOWTABLE_HANDLE] = { 8, true, true },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];
	uint64_t *digest = ctx;

	if (nl_attrs_of(nlh, sizeof(struct nfgenmsg), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	if (!nl_u32(at[NFTA_FLOWTABLE_USE]))
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++)
		if (at[i])
			*digest = hash_bytes(*digest, mnl_attr_get_payload(at[i]), mnl_attr_get_payload_len(at[i]));
	return 0;
}

static void restart(void *digest)
{
	*(uint64_t *)digest = 0;
}

int flowtables_digest(uint64_t *ret)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nlmsghdr *nlh = filter_put(&ask, NFT_MSG_GETFLOWTABLE, NLM_F_DUMP, 0);
	struct nl_sock nl = { .fd = -1 };
	struct err err;
	int code = nl_open(&nl, NETLINK_NETFILTER, &err);

	((struct nfgenmsg *)mnl_nlmsg_get_payload(nlh))->nfgen_family = NFPROTO_UNSPEC;
	nl_batch_end(&ask, nlh);
	*ret = 0;
	if (!code)
		code = nl_read(&nl, &ask, &(struct nl_reader){ add_row, restart, ret }, &err);
	nl_close(&nl);
	return code;
}
