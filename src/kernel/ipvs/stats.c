/* Reads the statistics that IPVS sends with each virtual and real server. */
#include "kernel/ipvs/stats.h"

#include "kernel/ipvs/large.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>

/* The numbers of a sum and of a rate are in the same order. */
static struct ipvs_load load_of(const struct nlattr *const *first)
{
	return (struct ipvs_load){
		.connections = mnl_attr_get_u64(first[0]),
		.packets = { mnl_attr_get_u64(first[1]), mnl_attr_get_u64(first[2]) },
		.bytes = { mnl_attr_get_u64(first[3]), mnl_attr_get_u64(first[4]) },
	};
}

static int get_loads(const struct nlattr *stats, struct ipvs_rates *ret)
{
	struct nl_rule rules[IPVS_STATS_ATTR_OUTBPS + 1] = { { 0 } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	for (size_t i = IPVS_STATS_ATTR_CONNS; i < ARRAY_SIZE(rules); i++)
		rules[i] = (struct nl_rule){ 8, true, true };
	if (nl_attrs_in(stats, rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	ret->sum = load_of(at + IPVS_STATS_ATTR_CONNS);
	ret->rate = load_of(at + IPVS_STATS_ATTR_CPS);
	return 0;
}

_Static_assert((int)IPVS_SVC_ATTR_STATS64 <= (int)IPVS_DEST_ATTR_STATS64, "a table below is too short");

int ipvs_get_rates(const struct nlmsghdr *nlh, const struct vs_key *vs, struct ipvs_rates *ret)
{
	const size_t what = vs ? IPVS_CMD_ATTR_DEST : IPVS_CMD_ATTR_SERVICE, stats = vs ? (size_t)IPVS_DEST_ATTR_STATS64 : (size_t)IPVS_SVC_ATTR_STATS64;
	struct nl_rule outer[IPVS_CMD_ATTR_DEST + 1] = { { 0 } }, inner[IPVS_DEST_ATTR_STATS64 + 1] = { { 0 } };
	const struct nlattr *nest[ARRAY_SIZE(outer)], *at[ARRAY_SIZE(inner)];
	struct ipvs_rates row = { 0 };
	struct vs_row virtual;
	struct rs_row real;
	int code = vs ? ipvs_get_rs(nlh, vs, &real) : ipvs_get_vs(nlh, &virtual);

	if (code)
		return code;
	outer[what] = inner[stats] = (struct nl_rule){ 4, true, true };
	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), outer, ARRAY_SIZE(outer), nest) < 0 || nl_attrs_in(nest[what], inner, stats + 1, at) < 0 ||
	    get_loads(at[stats], &row) < 0)
		return -EBADMSG;
	row.vs = vs ? *vs : virtual.key;
	if (vs)
		row.rs = real.key;
	*ret = row;
	return 0;
}

struct reading {
	const struct vs_key *vs;
	struct ipvs_rates_list *ret;
};

static int read_row(void *ctx, const struct nlmsghdr *nlh)
{
	struct reading *r = ctx;
	struct ipvs_rates row;
	int code = ipvs_get_rates(nlh, r->vs, &row);

	if (code == 0)
		*vec_push(&r->ret->rows) = row;
	return code < 0 ? code : 0;
}

int ipvs_find_rates(struct ipvs *ipvs, const struct vs_keys *keys, struct ipvs_rates_list *ret, struct err *err)
{
	return ipvs_find_each(ipvs, keys, read_row, &(struct reading){ NULL, ret }, err);
}

int ipvs_list_rates(struct ipvs *ipvs, const struct vs_key *vs, struct ipvs_rates_list *ret, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct reading reading = { vs, ret };
	int code;

	ipvs_put_list(&ask, ipvs->family, vs);
	code = nl_list(&ipvs->nl, &ask, read_row, &reading, &ret->rows.n, err);
	if (code)
		err_wrap(err, "read the traffic of IPVS");
	return code;
}
