/* Reads and sets how long IPVS remembers idle connections. */
#include "kernel/ipvs/ipvs.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>

void ipvs_put_timeouts(struct nl_batch *batch, uint16_t family, const struct ipvs_timeouts *timeouts)
{
	struct nlmsghdr *nlh = ipvs_put(batch, family, NLM_F_ACK, IPVS_CMD_SET_CONFIG, IPVS_GENL_VERSION);

	mnl_attr_put_u32(nlh, IPVS_CMD_ATTR_TIMEOUT_TCP, timeouts->tcp_s); /* 0 changes nothing */
	mnl_attr_put_u32(nlh, IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, timeouts->tcp_fin_s);
	mnl_attr_put_u32(nlh, IPVS_CMD_ATTR_TIMEOUT_UDP, timeouts->udp_s);
	nl_batch_end(batch, nlh);
}

int ipvs_get_timeouts(void *ret, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = {
		[IPVS_CMD_ATTR_TIMEOUT_TCP] = { 4, true, false },
		[IPVS_CMD_ATTR_TIMEOUT_TCP_FIN] = { 4, true, false },
		[IPVS_CMD_ATTR_TIMEOUT_UDP] = { 4, true, false },
	};
	const struct nlattr *at[ARRAY_SIZE(rules)];

	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	*(struct ipvs_timeouts *)ret = (struct ipvs_timeouts){
		nl_u32(at[IPVS_CMD_ATTR_TIMEOUT_TCP]), nl_u32(at[IPVS_CMD_ATTR_TIMEOUT_TCP_FIN]), nl_u32(at[IPVS_CMD_ATTR_TIMEOUT_UDP]),
	};
	return 0;
}

static bool differs(uint32_t want, uint32_t is)
{
	return want && want != is;
}

int ipvs_query_timeouts(struct ipvs *ipvs, struct ipvs_timeouts *ret, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	const struct nl_reader reader = { ipvs_get_timeouts, NULL, ret };

	nl_batch_end(&ask, ipvs_put(&ask, ipvs->family, NLM_F_ACK, IPVS_CMD_GET_CONFIG, IPVS_GENL_VERSION));
	return nl_read(&ipvs->nl, &ask, &reader, err);
}

void ipvs_read_timeouts(struct ipvs *ipvs, struct ipvs_timeouts *ret)
{
	struct ipvs_timeouts is = { 0 };

	if (!ipvs->family || ipvs_query_timeouts(ipvs, &is, NULL) < 0 || !is.tcp_s)
		is = (struct ipvs_timeouts){ 900, 120, IPVS_DEFAULT_UDP_S };
	*ret = is;
}

int ipvs_set_timeouts(struct ipvs *ipvs, const struct ipvs_timeouts *want, struct ipvs_timeouts *ret_was, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch set = { 0 };
	const struct nl_reader ignore = { 0 };
	struct ipvs_timeouts is = { 0 };
	int code = ipvs_query_timeouts(ipvs, &is, err);

	if (!code && !differs(want->tcp_s, is.tcp_s) && !differs(want->tcp_fin_s, is.tcp_fin_s) && !differs(want->udp_s, is.udp_s))
		return 0;
	if (!code) {
		ipvs_put_timeouts(&set, ipvs->family, want);
		code = nl_read(&ipvs->nl, &set, &ignore, err);
	}
	if (code) {
		err_wrap(err, "IPVS timeouts: wanted tcp %u s, tcpfin %u s, udp %u s", want->tcp_s, want->tcp_fin_s, want->udp_s);
		return code;
	}
	*ret_was = is;
	return 1;
}
