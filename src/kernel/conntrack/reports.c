/* A report is a packet's entry in conntrack: its first direction names the virtual server, the other one the backend. The packet
 * itself is not copied. Large packets have their own log group, which copies their heads instead. */
#include "kernel/conntrack/reports.h"

#include "kernel/conntrack/tuple.h"
#include "kernel/kernel.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netfilter/nfnetlink_log.h>
#include <string.h>

/* head_size 0: with the packet's entry in conntrack instead. */
static int bind_group(struct reports *reports, uint16_t group, uint32_t head_size)
{
	const struct nfgenmsg head = { .version = NFNETLINK_V0, .res_id = htons(group) };
	const struct nfulnl_msg_config_cmd bind = { NFULNL_CFG_CMD_BIND };
	const struct nfulnl_msg_config_mode mode = { .copy_range = htonl(head_size),
						     .copy_mode = head_size ? NFULNL_COPY_PACKET : NFULNL_COPY_META };
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nlmsghdr *nlh;
	int code;

	/* Otherwise an overrun is an error of the socket, and libuv stops polling it. */
	(void)setsockopt(reports->nl.fd, SOL_NETLINK, NETLINK_NO_ENOBUFS, &(int){ 1 }, sizeof(int));
	nlh = nl_batch_put(&ask, NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_CONFIG, NLM_F_ACK, &head, sizeof(head), 64);
	mnl_attr_put(nlh, NFULA_CFG_CMD, sizeof(bind), &bind);
	mnl_attr_put(nlh, NFULA_CFG_MODE, sizeof(mode), &mode);
	nl_put_be32(nlh, NFULA_CFG_QTHRESH, 1); /* each at once */
	if (!head_size)
		mnl_attr_put_u16(nlh, NFULA_CFG_FLAGS, htons(NFULNL_CFG_F_CONNTRACK));
	nl_batch_end(&ask, nlh);
	nl_apply(&reports->nl, &ask, 1, &code);
	return code;
}

int reports_open_heads(struct reports *reports, uint32_t head_size, struct err *err)
{
	int code = nl_open(&reports->nl, NETLINK_NETFILTER, err);

	if (code)
		return code;
	code = bind_group(reports, LARGE_GROUP, head_size);
	return code ? err_set(err, code, "listen to the packet filter's log group %d: %s", LARGE_GROUP, strerror(-code)) : 0;
}

int reports_open(struct reports *reports, struct err *err)
{
	int code = nl_open(&reports->nl, NETLINK_NETFILTER, err);

	if (code)
		return code;
	code = bind_group(reports, REPORT_GROUP, 0);
	if (code == -EPERM || code == -EBUSY)
		return err_set(err, code, "another program listens to the packet filter's log group %d", REPORT_GROUP);
	if (code)
		return err_set(err, code, "this kernel cannot report packets with their connection (modules nfnetlink_log and "
			       "nf_conntrack_netlink, CONFIG_NETFILTER_NETLINK_GLUE_CT): %s", strerror(-code));
	return 0;
}

/* nfulnl_recv_config() checks the flags before it finds that the group is not bound. */
bool reports_are_unsupported(struct nl_sock *nl)
{
	const struct nfgenmsg head = { .version = NFNETLINK_V0, .res_id = htons(REPORT_GROUP) };
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nlmsghdr *nlh = nl_batch_put(&ask, NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_CONFIG, NLM_F_ACK, &head, sizeof(head), 64);
	int code = 0;

	mnl_attr_put_u16(nlh, NFULA_CFG_FLAGS, htons(NFULNL_CFG_F_CONNTRACK));
	nl_batch_end(&ask, nlh);
	nl_apply(nl, &ask, 1, &code);
	return code == -EOPNOTSUPP;
}

void reports_close(struct reports *reports)
{
	nl_close(&reports->nl);
}

/* After the SYN-ACK, and before the client's ACK. */
static bool is_handshake(uint32_t status)
{
	return (status & (IPS_SEEN_REPLY | IPS_ASSURED | IPS_DYING)) == IPS_SEEN_REPLY;
}

int reports_get(const struct nlmsghdr *nlh, struct report *ret)
{
	static const struct nl_rule rules[] = { [NFULA_CT] = { 4, true, true }, [NFULA_PREFIX] = { 1, true, true } };
	static const struct nl_rule ct_rules[] = {
		[CTA_TUPLE_ORIG] = { 4, true, true }, [CTA_TUPLE_REPLY] = { 4, true, true }, [CTA_STATUS] = { 4, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)], *ct[ARRAY_SIZE(ct_rules)];
	struct tuple orig = { 0 }, reply = { 0 };
	struct nfgenmsg head;

	if (nlh->nlmsg_type != (NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET) ||
	    nl_attrs_of(nlh, sizeof(head), rules, ARRAY_SIZE(rules), at) < 0 ||
	    nl_attrs_in(at[NFULA_CT], ct_rules, ARRAY_SIZE(ct_rules), ct) < 0)
		return -EBADMSG;
	memcpy(&head, mnl_nlmsg_get_payload(nlh), sizeof(head));
	if (tuple_get(ct[CTA_TUPLE_ORIG], head.nfgen_family, &orig) < 0 ||
	    tuple_get(ct[CTA_TUPLE_REPLY], head.nfgen_family, &reply) < 0)
		return -EBADMSG;
	*ret = (struct report){
		.vs = { .ip = orig.dst, .proto = orig.proto, .port = orig.dst_port },
		.rs = { .ip = reply.src, .port = reply.src_port },
		.client = orig.src,
		.masqueraded = !ip_equal(&orig.src, &reply.dst),
		.established = orig.proto == PROTO_TCP && ntohl(nl_u32(ct[CTA_STATUS])) & IPS_ASSURED,
	};
	while (ret->sign < SIGN_COUNT && !nl_is(at[NFULA_PREFIX], WORD_OF(SIGNS, ret->sign)))
		ret->sign++;
	if (ret->sign == SIGN_HEARD && orig.proto == PROTO_TCP && is_handshake(ntohl(nl_u32(ct[CTA_STATUS]))))
		ret->sign = SIGN_SERVED;
	return ret->sign < SIGN_COUNT ? 0 : -EBADMSG;
}

struct listener {
	void (*report)(void *ctx, const struct report *report);
	head_fn *head;
	void *ctx;
};

static void take_report(void *ctx, const struct nlmsghdr *nlh)
{
	const struct listener *to = ctx;
	struct report report;

	if (reports_get(nlh, &report) == 0)
		to->report(to->ctx, &report);
}

static void take_head(void *ctx, const struct nlmsghdr *nlh)
{
	const struct listener *to = ctx;
	static const struct nl_rule rules[] = { [NFULA_IFINDEX_INDEV] = { 4, true, true }, [NFULA_PAYLOAD] = { 1, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	if (nlh->nlmsg_type == (NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET) &&
	    nl_attrs_of(nlh, sizeof(struct nfgenmsg), rules, ARRAY_SIZE(rules), at) == 0)
		to->head(to->ctx, mnl_attr_get_payload(at[NFULA_PAYLOAD]), mnl_attr_get_payload_len(at[NFULA_PAYLOAD]),
			 ntohl(nl_u32(at[NFULA_IFINDEX_INDEV])));
}

void reports_read(struct reports *reports, void (*each)(void *ctx, const struct report *report), void *ctx)
{
	nl_receive(&reports->nl, take_report, &(struct listener){ .report = each, .ctx = ctx });
}

void reports_read_heads(struct reports *reports, head_fn *each, void *ctx)
{
	nl_receive(&reports->nl, take_head, &(struct listener){ .head = each, .ctx = ctx });
}
