/* A dump with a socket of its own. The kernel makes each datagram only when the one before is read. */
#include "kernel/conntrack/walk.h"

#include "base/mono.h"
#include "kernel/conntrack/flows.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#define STEP_MS 5 /* a turn of the caller's loop can cost more than a datagram */

void walk_read_clocks(struct walk *walk, struct ipvs *ipvs)
{
	struct ipvs_timeouts timeouts;

	ipvs_read_timeouts(ipvs, &timeouts);
	idle_times_read(IDLE_TIMES_DIR, &timeouts, &walk->clocks);
}

static bool begin(struct walk *walk, struct ipvs *ipvs)
{
	const struct nfgenmsg head = { .nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0 };
	const uint16_t type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	if (nl_open(&walk->nl, NETLINK_NETFILTER, NULL) < 0)
		return false;
	walk_read_clocks(walk, ipvs);
	nl_batch_end(&ask, nl_batch_put(&ask, type, NLM_F_REQUEST | NLM_F_DUMP, &head, sizeof(head), 0));
	return walk->nl.io.send(walk->nl.io.ctx, ask.p, ask.n) > 0;
}

/* A datagram has about 150 rows. The dump has no filter: the kernel blocks softirqs until it has filled a datagram. */
static int read_datagram(struct walk *walk, connection_fn *each, void *ctx)
{
	struct nl_from from;
	int left = (int)walk->nl.io.recv(walk->nl.io.ctx, walk->nl.buf, NL_BUF_SIZE, true, &from);

	if (left < 0 || from.port)
		return left < 0 && left != -EINTR ? left : 1;
	for (const struct nlmsghdr *nlh = (const void *)walk->nl.buf; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left)) {
		struct connection c;

		if (nlh->nlmsg_type == NLMSG_DONE || nlh->nlmsg_type == NLMSG_ERROR)
			return *(const int *)mnl_nlmsg_get_payload(nlh) ? -EIO : 0;
		if (flows_get_any(nlh, 0, &c) != 0 || (c.vs.port == c.rs.port && ip_equal(&c.vs.ip, &c.rs.ip)))
			continue;
		if (c.vs.proto == PROTO_TCP)
			idle_time(&walk->clocks, &c.flow);
		each(ctx, &c);
	}
	return 1;
}

int walk_step(struct walk *walk, struct ipvs *ipvs, connection_fn *each, void *ctx)
{
	const struct mono until = mono_after(mono_now(), STEP_MS);
	int more;

	walk->running = walk->running || begin(walk, ipvs);
	if (!walk->running)
		return -EIO;
	do
		more = read_datagram(walk, each, ctx);
	while (more > 0 && !mono_reached(until, mono_now()));
	return more;
}

void walk_end(struct walk *walk)
{
	nl_close(&walk->nl);
	walk->running = false;
}
