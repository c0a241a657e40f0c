/* nft could do this, but its version 1.0.6 crashes on a node that has any set of a newer one. */
#include "kernel/filter/proxy_tables.h"

#include "kernel/filter/messages.h"
#include "kernel/netlink.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

#define ROOM 64

int proxy_table_remove(uint8_t family, struct err *err)
{
	const struct nfgenmsg head = { .nfgen_family = family, .version = NFNETLINK_V0 };
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	struct nl_sock nl = { .fd = -1 };
	struct nlmsghdr *nlh;
	int code;

	filter_put_begin(&batch);
	nlh = nl_batch_put(&batch, NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_DELTABLE, 0, &head, sizeof(head), ROOM);
	mnl_attr_put_strz(nlh, NFTA_TABLE_NAME, "kube-proxy");
	nl_batch_end(&batch, nlh);
	filter_put_end(&batch);
	code = nl_open(&nl, NETLINK_NETFILTER, err);
	if (!code)
		code = nl_transaction(&nl, &batch, err);
	nl_close(&nl);
	return code == -ENOENT ? 0 : code ? code : 1;
}
