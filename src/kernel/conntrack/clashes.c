/* A held datagram comes with its own entry, which is not in the table yet. Its reply direction is the server's flow. */
#include "kernel/conntrack/clashes.h"

#include "kernel/conntrack/tuple.h"
#include "kernel/kernel.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <string.h>

#define ROOM 128 /* bytes of attributes in a request */

static struct nlmsghdr *put_for_queue(struct nl_batch *batch, uint8_t type)
{
	const struct nfgenmsg head = { .version = NFNETLINK_V0, .res_id = htons(CLASH_QUEUE) };

	return nl_batch_put(batch, NFNL_SUBSYS_QUEUE << 8 | type, 0, &head, sizeof(head), ROOM);
}

/* One message, so that the kernel holds no datagram before it has all settings. */
static int bind_queue(struct nl_sock *nl)
{
	const uint32_t flags = NFQA_CFG_F_FAIL_OPEN | NFQA_CFG_F_CONNTRACK | NFQA_CFG_F_GSO;
	const struct nfqnl_msg_config_cmd bind = { .command = NFQNL_CFG_CMD_BIND };
	const struct nfqnl_msg_config_params mode = { .copy_mode = NFQNL_COPY_META };
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nlmsghdr *nlh = put_for_queue(&ask, NFQNL_MSG_CONFIG);
	int code;

	mnl_attr_put(nlh, NFQA_CFG_CMD, sizeof(bind), &bind);
	mnl_attr_put(nlh, NFQA_CFG_PARAMS, sizeof(mode), &mode);
	nl_put_be32(nlh, NFQA_CFG_FLAGS, flags);
	nl_put_be32(nlh, NFQA_CFG_MASK, flags);
	nl_batch_end(&ask, nlh);
	nl_apply(nl, &ask, 1, &code);
	return code;
}

int clashes_open(struct clashes *clashes, struct err *err)
{
	int code = nl_open(&clashes->queue, NETLINK_NETFILTER, err);

	if (!code)
		code = nl_open(&clashes->conntrack, NETLINK_NETFILTER, err);
	if (code)
		return code;
	code = bind_queue(&clashes->queue);
	if (code)
		return err_set(err, code,
			       "take the packet filter's queue %d (modules nfnetlink_queue and nf_conntrack_netlink): %s",
			       CLASH_QUEUE, strerror(-code));
	return 0;
}

void clashes_close(struct clashes *clashes)
{
	nl_close(&clashes->queue);
	nl_close(&clashes->conntrack);
}

static void delete_servers_flow(struct nl_sock *nl, uint8_t family, const struct nlattr *entry)
{
	static const struct nl_rule rules[] = { [CTA_TUPLE_REPLY] = { 4, true, true } };
	const struct nfgenmsg head = { .nfgen_family = family, .version = NFNETLINK_V0 };
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct tuple flow = { 0 };
	struct nlmsghdr *nlh;
	int code;

	if (nl_attrs_in(entry, rules, ARRAY_SIZE(rules), at) < 0 || tuple_get(at[CTA_TUPLE_REPLY], family, &flow) < 0)
		return;
	nlh = nl_batch_put(&batch, NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE, 0, &head, sizeof(head), ROOM);
	tuple_put(nlh, CTA_TUPLE_ORIG, &flow);
	nl_batch_end(&batch, nlh);
	nl_apply(nl, &batch, 1, &code); /* it may have expired */
}

/* Asks for no answer: waiting for one would discard other held datagrams. */
static void release(struct nl_sock *nl, const struct nlattr *packet_head)
{
	struct nfqnl_msg_verdict_hdr verdict = { .verdict = htonl(NF_ACCEPT) };
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	struct nlmsghdr *nlh = put_for_queue(&batch, NFQNL_MSG_VERDICT);

	memcpy(&verdict.id, mnl_attr_get_payload(packet_head), sizeof(verdict.id));
	mnl_attr_put(nlh, NFQA_VERDICT_HDR, sizeof(verdict), &verdict);
	nl_batch_end(&batch, nlh);
	(void)nl->io.send(nl->io.ctx, batch.p, batch.n);
}

static void resolve(void *ctx, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [NFQA_PACKET_HDR] = { 4, true, true }, [NFQA_CT] = { 4, true, false } };
	const struct nlattr *at[ARRAY_SIZE(rules)];
	struct clashes *clashes = ctx;
	struct nfgenmsg head;

	if (nlh->nlmsg_type != (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET) ||
	    nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0)
		return;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (at[NFQA_CT])
		delete_servers_flow(&clashes->conntrack, head.nfgen_family, at[NFQA_CT]);
	release(&clashes->queue, at[NFQA_PACKET_HDR]);
}

void clashes_resolve(struct clashes *clashes)
{
	nl_receive(&clashes->queue, resolve, clashes);
}
