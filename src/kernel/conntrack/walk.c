/* A dump with a socket of its own. The kernel makes each datagram only when the one before is read. */
#include "kernel/conntrack/walk.h"

#include "core/drain/gone_pod.h"
#include "kernel/conntrack/flows.h"

#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#define DATAGRAMS 4 /* of one step; each has about 150 rows */

static bool begin(struct walk *walk)
{
	const struct nfgenmsg head = { .nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0 };
	const uint16_t type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	if (nl_open(&walk->nl, NETLINK_NETFILTER, NULL) < 0)
		return false;
	idle_times_read(IDLE_TIMES_DIR, &(struct ipvs_timeouts){ .tcp_s = IPVS_DEFAULT_IDLE_S }, &walk->clocks);
	nl_batch_end(&ask, nl_batch_put(&ask, type, NLM_F_REQUEST | NLM_F_DUMP, &head, sizeof(head), 0));
	return walk->nl.io.send(walk->nl.io.ctx, ask.p, ask.n) > 0;
}

static bool read_datagram(struct walk *walk, connection_fn *each, void *ctx)
{
	struct nl_from from;
	int left = (int)walk->nl.io.recv(walk->nl.io.ctx, walk->nl.buf, NL_BUF_SIZE, true, &from);

	if (left <= 0 || from.port)
		return left > 0;
	for (const struct nlmsghdr *nlh = (const void *)walk->nl.buf; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left)) {
		struct connection c;

		if (nlh->nlmsg_type == NLMSG_DONE || nlh->nlmsg_type == NLMSG_ERROR)
			return false;
		if (flows_get_any(nlh, 0, &c) != 0 || c.vs.proto != PROTO_TCP || !flow_is_open(&c.flow) ||
		    (c.vs.port == c.rs.port && ip_equal(&c.vs.ip, &c.rs.ip)))
			continue;
		idle_time(&walk->clocks, &c.flow);
		c.flow.left_s = 0; /* the timeouts of IPVS were not read */
		each(ctx, &c);
	}
	return true;
}

bool walk_step(struct walk *walk, connection_fn *each, void *ctx)
{
	walk->running = walk->running || begin(walk);
	for (int i = 0; i < DATAGRAMS && walk->running; i++)
		walk->running = read_datagram(walk, each, ctx);
	if (!walk->running)
		walk_end(walk);
	return walk->running;
}

void walk_end(struct walk *walk)
{
	nl_close(&walk->nl);
	walk->running = false;
}
