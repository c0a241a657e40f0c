/* Asks by netlink, because many kernels have no /proc/net/stat/nf_conntrack. */
#include "kernel/conntrack/stats.h"

#include "base/file.h"

#include <arpa/inet.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

static int add_cpu(void *sum, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [CTA_STATS_INSERT_FAILED] = { sizeof(uint32_t), true, true } };
	const struct nlattr *attrs[ARRAY_SIZE(rules)];
	const int code = nl_attrs_of(nlh, sizeof(struct nfgenmsg), rules, ARRAY_SIZE(rules), attrs);

	if (!code)
		*(uint32_t *)sum += ntohl(nl_u32(attrs[CTA_STATS_INSERT_FAILED]));
	return code;
}

static void restart(void *sum)
{
	*(uint32_t *)sum = 0;
}

int conntrack_failed_inserts(struct nl_sock *nl, uint32_t *ret, struct err *err)
{
	static const struct nfgenmsg head = { .version = NFNETLINK_V0 };
	const uint16_t type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET_STATS_CPU;
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	nl_batch_end(&ask, nl_batch_put(&ask, type, NLM_F_DUMP, &head, sizeof(head), 0));
	return nl_read(nl, &ask, &(struct nl_reader){ add_cpu, restart, ret }, err);
}

bool conntrack_has_entries(void)
{
	char count[16];

	return file_read(count, sizeof(count), "/proc/sys/net/netfilter/nf_conntrack_count") > 0 && *count != '0';
}
