/* Dumps IPVS by generic netlink, and keeps every entry. */
#include "kernel/ipvs/survey.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/ip_vs.h>

static int take_vs(void *ctx, const struct nlmsghdr *nlh)
{
	struct survey *survey = ctx;
	struct survey_vs vs = { 0 };

	if (ipvs_get_vs_entry(nlh, &vs.entry) != 0)
		return -EBADMSG;
	*vec_push(&survey->list) = vs;
	return 0;
}

static int take_rs(void *ctx, const struct nlmsghdr *nlh)
{
	struct survey_vs *vs = ctx;
	struct rs_entry rs;

	if (ipvs_get_rs_entry(nlh, &vs->entry.key, &rs) != 0)
		return -EBADMSG;
	*vec_push(&vs->servers) = rs;
	return 0;
}

/* struct vs_key names neither another program's mark nor port 0. */
static void put_servers(struct nl_batch *ask, uint16_t family, const struct vs_entry *vs)
{
	struct nlmsghdr *nlh = ipvs_put(ask, family, NLM_F_DUMP, IPVS_CMD_GET_DEST, IPVS_GENL_VERSION);
	struct nlattr *nest = mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_SERVICE);

	mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_AF, vs->key.ip.family);
	if (vs->mark) {
		mnl_attr_put_u32(nlh, IPVS_SVC_ATTR_FWMARK, vs->mark);
	} else {
		mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_PROTOCOL, vs->key.proto);
		mnl_attr_put(nlh, IPVS_SVC_ATTR_ADDR, sizeof(vs->key.ip.bytes), vs->key.ip.bytes);
		mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_PORT, htons(vs->key.port));
	}
	mnl_attr_nest_end(nlh, nest);
	nl_batch_end(ask, nlh);
}

/* vs NULL: the virtual servers. */
static int dump(struct ipvs *ipvs, struct survey *survey, struct survey_vs *vs, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	if (vs)
		put_servers(&ask, ipvs->family, &vs->entry);
	else
		ipvs_put_list(&ask, ipvs->family, NULL);
	return vs ? nl_list(&ipvs->nl, &ask, take_rs, vs, &vs->servers.n, err) :
		    nl_list(&ipvs->nl, &ask, take_vs, survey, &survey->list.n, err);
}

int survey_read(struct survey *ret, struct err *err)
{
	struct ipvs ipvs = { 0 };
	int r = ipvs_open(&ipvs, err);

	if (r < 0)
		return r;
	ipvs_read_timeouts(&ipvs, &ret->timeouts);
	r = dump(&ipvs, ret, NULL, err);
	for (size_t i = 0; r == 0 && i < ret->list.n; i++)
		r = dump(&ipvs, ret, &ret->list.v[i], err);
	if (r < 0)
		err_wrap(err, "read IPVS");
	ipvs_close(&ipvs);
	return r;
}

void survey_fini(struct survey *survey)
{
	for (size_t i = 0; i < survey->list.n; i++)
		free(survey->list.v[i].servers.v);
	free(survey->list.v);
	*survey = (struct survey){ 0 };
}
