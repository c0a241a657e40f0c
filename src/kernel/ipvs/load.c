/* Finds the netlink family of IPVS, and makes the kernel load the module if it is missing. */
#include "kernel/ipvs/load.h"

#include "kernel/ipvs/table_file.h"
#include "kernel/ipvs/table_size.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <time.h>

#define ROOM 64 /* bytes of attributes in a request */
#define FAMILY_TRIES 6 /* the first message after the module is loaded can fail */

/* Loads the module ip_vs on kernels that do not load it for generic netlink: its family has a module alias
 * only since Linux 5.11. sluice starts no process, and may run without CAP_SYS_MODULE or in a container
 * without modprobe. So it asks nf_tables for the xtables match "ipvs": the kernel then runs the node's
 * modprobe for the match (net/netfilter/nft_compat.c), and that module needs ip_vs. */
static void load_by_match(void)
{
	static const struct nfgenmsg head = { .nfgen_family = AF_INET, .version = NFNETLINK_V0 };
	const struct nl_reader reader = { 0 };
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nl_sock nl = { .fd = -1 };
	struct nlmsghdr *nlh = nl_batch_put(&ask, NFNL_SUBSYS_NFT_COMPAT << 8 | NFNL_MSG_COMPAT_GET, NLM_F_ACK, &head, sizeof(head), ROOM);
	struct err err;
	int code;

	mnl_attr_put_strz(nlh, NFTA_COMPAT_NAME, "ipvs");
	mnl_attr_put_u32(nlh, NFTA_COMPAT_REV, 0);
	mnl_attr_put_u32(nlh, NFTA_COMPAT_TYPE, 0); /* a match, not a target */
	nl_batch_end(&ask, nlh);
	code = nl_open(&nl, NETLINK_NETFILTER, &err);
	if (!code)
		code = nl_read(&nl, &ask, &reader, &err);
	(void)code; /* the caller finds out whether IPVS is there now */
	nl_close(&nl);
}

static int family_ask(struct nl_sock *nl, uint16_t *ret, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	const struct nl_reader reader = { ipvs_get_family, NULL, ret };
	struct nlmsghdr *nlh = ipvs_put(&ask, GENL_ID_CTRL, NLM_F_ACK, CTRL_CMD_GETFAMILY, 1);
	int code;

	mnl_attr_put_strz(nlh, CTRL_ATTR_FAMILY_NAME, IPVS_GENL_NAME);
	nl_batch_end(&ask, nlh);
	code = nl_read(nl, &ask, &reader, err);
	if (code == -ENOENT) {
		load_by_match();
		code = nl_read(nl, &ask, &reader, err);
	}
	return code;
}

/* Tries several times: right after the module is loaded, the family may still be missing. */
static int family_resolve(struct nl_sock *nl, uint16_t *ret, struct err *err)
{
	int code = 0;

	for (int try = 0; try < FAMILY_TRIES; try++) {
		const struct timespec moment = { 0, 10000000L << try };

		code = family_ask(nl, ret, err);
		if (code != -ENOENT)
			return code;
		if (try + 1 < FAMILY_TRIES)
			(void)nanosleep(&moment, NULL);
	}
	return err_set(err, code, "the kernel has no module ip_vs, or cannot load it: run `modprobe ip_vs` on the node, and write ip_vs to "
				  "/etc/modules-load.d/sluice.conf to have it after a reboot");
}

bool ipvs_is_loaded(void)
{
	return access("/proc/net/ip_vs", F_OK) == 0;
}

/* The chart and the package have proposed a size already, with `sluice prepare`. */
int ipvs_load(struct ipvs *ipvs, struct err *err)
{
	const bool proposed = !table_size_buckets() && access(TABLE_SIZE_FILE, F_OK) < 0 && !table_file_is_overruled() &&
			      table_size_propose(NULL) > 0;
	const int code = family_resolve(&ipvs->nl, &ipvs->family, err);

	if (proposed)
		(void)unlink(TABLE_SIZE_FILE);
	return code;
}
