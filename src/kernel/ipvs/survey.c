/* Dumps IPVS by generic netlink, and keeps every entry. */
#include "kernel/ipvs/survey.h"

#include "kernel/ipvs/load.h"

#include <errno.h>

#define DUMPS_MAX 5 /* of the virtual servers, if they keep coming */

static int take_vs(void *ctx, const struct nlmsghdr *nlh)
{
	struct survey *survey = ctx;
	struct survey_vs vs = { 0 };
	const int code = ipvs_get_vs_entry(nlh, &vs.entry);

	if (code == 0)
		*vec_push(&survey->list) = vs;
	return code < 0 ? code : 0;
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

/* vs NULL: the virtual servers. */
static int dump(struct ipvs *ipvs, struct survey *survey, struct survey_vs *vs, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	ipvs_put_list(&ask, ipvs->family, vs ? &vs->entry.key : NULL);
	return vs ? nl_list(&ipvs->nl, &ask, take_rs, vs, &vs->servers.n, err) :
		    nl_list(&ipvs->nl, &ask, take_vs, survey, &survey->list.n, err);
}

static int by_key(const void *a, const void *b)
{
	return vs_cmp(&((const struct survey_vs *)a)->entry.key, &((const struct survey_vs *)b)->entry.key);
}

/* Before they have their servers. */
static void drop_repeats(struct survey *survey)
{
	struct survey_vs *rows = survey->list.v;
	size_t n = 0;

	sort_rows(rows, survey->list.n, sizeof(*rows), by_key);
	for (size_t i = 0; i < survey->list.n; i++)
		if (n == 0 || by_key(&rows[n - 1], &rows[i]) != 0)
			rows[n++] = rows[i];
	survey->list.n = n;
}

/* A dump skips or repeats rows if a virtual server goes or comes meanwhile, even in another network namespace. The kernel does
 * not report that, so this dumps until it finds no new row. */
static int list_vss(struct ipvs *ipvs, struct survey *survey, struct err *err)
{
	for (int i = 0; i < DUMPS_MAX; i++) {
		const size_t known = survey->list.n;
		const int r = dump(ipvs, survey, NULL, err);

		if (r < 0)
			return r;
		drop_repeats(survey);
		if (survey->list.n == known)
			break;
	}
	return 0;
}

int survey_read(struct survey *ret, struct err *err)
{
	struct ipvs ipvs = { 0 };
	int r;

	if (!ipvs_is_loaded())
		return 0;
	r = ipvs_open(&ipvs, err);
	if (r < 0)
		return r;
	ipvs_read_timeouts(&ipvs, &ret->timeouts);
	r = list_vss(&ipvs, ret, err);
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

int survey_read_servers(struct ipvs_servers *ret, struct err *err)
{
	CLEANUP(survey_fini) struct survey survey = { 0 };
	const int r = survey_read(&survey, err);
	const struct survey_vs *vss = survey.list.v;

	for (size_t i = 0; r == 0 && i < survey.list.n; i++)
		for (size_t k = 0; k < vss[i].servers.n; k++)
			*vec_push(&ret->list) = (struct ipvs_server){ vss[i].entry.key, vss[i].servers.v[k].row };
	return r;
}

void ipvs_servers_fini(struct ipvs_servers *servers)
{
	free(servers->list.v);
}
