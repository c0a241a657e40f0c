/* Writes the request for a dump, as ctnetlink_alloc_filter() reads it. */
#include "kernel/conntrack/dump.h"

#include "kernel/conntrack/tuple.h"
#include "kernel/newer_constants.h"

#include <arpa/inet.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#define ROOM 256 /* bytes of attributes in a request */

/* Which parts of a tuple the filter compares. The numbers are from net/netfilter/nf_internals.h. */
#define BY_IP_SRC (1u << 0)
#define BY_IP_DST (1u << 1)
#define BY_PROTO (1u << 3)
#define BY_PORT_SRC (1u << 4)
#define BY_PORT_DST (1u << 5)

/* ctnetlink_filter_match_tuple() takes the result of ipv6_addr_cmp() for its opposite: asked for one IPv6 address, the kernel
 * returns all others (seen on 6.1 and 7.2.13; fixed in 6.12.117). So never filter by an IPv6 address. */
static bool is_same_ipv4(const struct ip *a, const struct ip *b)
{
	return a->family == AF_INET && ip_equal(a, b);
}

void dump_filter_add(struct dump_filter *filter, const struct vs_key *vs, const struct rs_key *rs)
{
	if (filter->n_keys++ == 0) {
		filter->vs = *vs;
		filter->rs = rs ? *rs : (struct rs_key){ 0 };
		filter->orig = BY_IP_DST | BY_PROTO | BY_PORT_DST;
		filter->reply = BY_IP_SRC | BY_PROTO | BY_PORT_SRC;
		filter->family = vs->ip.family;
	}
	if (!is_same_ipv4(&vs->ip, &filter->vs.ip))
		filter->orig &= ~BY_IP_DST;
	if (vs->port != filter->vs.port || vs_is_wide(vs))
		filter->orig &= ~BY_PORT_DST;
	if (!rs || rs->ip.family != vs->ip.family) /* a tunnel can lead to the other family */
		filter->reply = 0;
	if (rs && !is_same_ipv4(&rs->ip, &filter->rs.ip))
		filter->reply &= ~BY_IP_SRC;
	if (rs && rs->port != filter->rs.port)
		filter->reply &= ~BY_PORT_SRC;
	if (vs->proto != filter->vs.proto) { /* the kernel refuses a port without a protocol */
		filter->orig &= BY_IP_DST;
		filter->reply &= BY_IP_SRC;
	}
	if (vs->ip.family != filter->family) { /* and a tuple without a family */
		filter->family = AF_UNSPEC;
		filter->orig = filter->reply = 0;
	}
}

static void put_tuples(struct nlmsghdr *nlh, const struct dump_filter *filter)
{
	struct nlattr *nest;

	tuple_put_side(nlh, CTA_TUPLE_ORIG, false, &filter->vs.ip, filter->vs.proto, filter->vs.port);
	if (filter->reply)
		tuple_put_side(nlh, CTA_TUPLE_REPLY, true, &filter->rs.ip, filter->vs.proto, filter->rs.port);
	nest = mnl_attr_nest_start(nlh, CTA_FILTER); /* its flags are in host byte order */
	mnl_attr_put_u32(nlh, CTA_FILTER_ORIG_FLAGS, filter->orig);
	mnl_attr_put_u32(nlh, CTA_FILTER_REPLY_FLAGS, filter->reply);
	mnl_attr_nest_end(nlh, nest);
}

void dump_put(struct nl_batch *batch, const struct dump_filter *filter, enum dump_status status)
{
	const struct nfgenmsg head = { .nfgen_family = filter->family, .version = NFNETLINK_V0 };
	const uint16_t type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
	struct nlmsghdr *nlh = nl_batch_put(batch, type, NLM_F_DUMP, &head, sizeof(head), ROOM);

	if (status == DUMP_UNANSWERED) {
		nl_put_be32(nlh, CTA_STATUS, 0);
		nl_put_be32(nlh, CTA_STATUS_MASK, IPS_SEEN_REPLY);
	} else if (status == DUMP_MASQUERADED) {
		nl_put_be32(nlh, CTA_STATUS, IPS_SRC_NAT);
		nl_put_be32(nlh, CTA_STATUS_MASK, IPS_SRC_NAT);
	}
	if (filter->orig || filter->reply)
		put_tuples(nlh, filter);
	nl_batch_end(batch, nlh);
}
