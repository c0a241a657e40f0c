/* Reads, starts and stops the sync daemons (net/netfilter/ipvs/ip_vs_sync.c). Group and port are the kernel's defaults. */
#include "kernel/ipvs/sync.h"

#include "kernel/ipvs/ipvs.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <string.h>

int sync_daemon_parse(const char *text, struct sync_daemon *ret)
{
	const size_t n = strcspn(text, ":/, \t\n");
	const char *id = text[n] == ':' ? text + n + 1 : text[n] ? "" : "0";
	struct sync_daemon daemon = { .id = (uint32_t)strtoul(id, NULL, 10) };

	if (!n || n >= IFNAMSIZ || !*id || id[strspn(id, "0123456789")] || strlen(id) > 3 || daemon.id > UINT8_MAX)
		return -EINVAL;
	memcpy(daemon.device, text, n);
	*ret = daemon;
	return 0;
}

bool sync_daemon_equal(const struct sync_daemon *a, const struct sync_daemon *b)
{
	return strcmp(a->device, b->device) == 0 && a->id == b->id;
}

int ipvs_get_sync(void *ret, const struct nlmsghdr *nlh)
{
	static const struct nl_rule outer[] = { [IPVS_CMD_ATTR_DAEMON] = { 0, true, true } };
	static const struct nl_rule inner[] = {
		[IPVS_DAEMON_ATTR_STATE] = { 4, true, true },
		[IPVS_DAEMON_ATTR_MCAST_IFN] = { 1, true, true },
		[IPVS_DAEMON_ATTR_SYNC_ID] = { 4, true, true },
	};
	const struct nlattr *nest[ARRAY_SIZE(outer)], *at[ARRAY_SIZE(inner)];
	struct sync_daemons *both = ret;
	struct sync_daemon daemon;

	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), outer, ARRAY_SIZE(outer), nest) < 0 ||
	    nl_attrs_in(nest[IPVS_CMD_ATTR_DAEMON], inner, ARRAY_SIZE(inner), at) < 0 ||
	    nl_str(at[IPVS_DAEMON_ATTR_MCAST_IFN], daemon.device, sizeof(daemon.device)) < 0)
		return -EBADMSG;
	daemon.id = nl_u32(at[IPVS_DAEMON_ATTR_SYNC_ID]);
	*(nl_u32(at[IPVS_DAEMON_ATTR_STATE]) == IP_VS_STATE_MASTER ? &both->sender : &both->receiver) = daemon;
	return 0;
}

int ipvs_sync_read(struct ipvs *ipvs, struct sync_daemons *ret, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct sync_daemons found = { 0 };
	const struct nl_reader reader = { ipvs_get_sync, NULL, &found };
	int code = 0;

	nl_batch_end(&ask, ipvs_put(&ask, ipvs->family, NLM_F_DUMP, IPVS_CMD_GET_DAEMON, IPVS_GENL_VERSION));
	if (ipvs->family)
		code = nl_read(&ipvs->nl, &ask, &reader, err);
	if (!code)
		*ret = found;
	return code;
}

static int order(struct ipvs *ipvs, uint8_t command, uint32_t role, const struct sync_daemon *daemon, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };
	const struct nl_reader ignore = { 0 };
	struct nlmsghdr *nlh = ipvs_put(&batch, ipvs->family, NLM_F_ACK, command, IPVS_GENL_VERSION);
	struct nlattr *nest = mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_DAEMON);

	mnl_attr_put_u32(nlh, IPVS_DAEMON_ATTR_STATE, role);
	mnl_attr_put_strz(nlh, IPVS_DAEMON_ATTR_MCAST_IFN, daemon->device);
	mnl_attr_put_u32(nlh, IPVS_DAEMON_ATTR_SYNC_ID, daemon->id);
	mnl_attr_nest_end(nlh, nest);
	nl_batch_end(&batch, nlh);
	return nl_read(&ipvs->nl, &batch, &ignore, err);
}

static int start(struct ipvs *ipvs, uint32_t role, const struct sync_daemon *is, const struct sync_daemon *want, struct err *err)
{
	int code;

	if (sync_daemon_equal(is, want))
		return 0;
	code = *is->device ? order(ipvs, IPVS_CMD_DEL_DAEMON, role, is, err) : 0;
	if (!code)
		code = order(ipvs, IPVS_CMD_NEW_DAEMON, role, want, err);
	return code ? code : 1;
}

static int stop(struct ipvs *ipvs, uint32_t role, const struct sync_daemon *is, const struct sync_daemon *ours, struct err *err)
{
	int code;

	if (!sync_daemon_equal(is, ours))
		return 0;
	code = order(ipvs, IPVS_CMD_DEL_DAEMON, role, is, err);
	return code ? code : 1;
}

typedef int change_fn(struct ipvs *ipvs, uint32_t role, const struct sync_daemon *is, const struct sync_daemon *like,
		      struct err *err);

static int change_both(struct ipvs *ipvs, change_fn *change, const struct sync_daemon *like, struct err *err)
{
	struct sync_daemons is = { 0 };
	int first = ipvs_sync_read(ipvs, &is, err), second;

	if (!first)
		first = change(ipvs, IP_VS_STATE_BACKUP, &is.receiver, like, err);
	if (first < 0)
		return first;
	second = change(ipvs, IP_VS_STATE_MASTER, &is.sender, like, err);
	return second < 0 ? second : first + second;
}

int ipvs_sync_start(struct ipvs *ipvs, const struct sync_daemon *want, struct err *err)
{
	return change_both(ipvs, start, want, err);
}

int ipvs_sync_stop(struct ipvs *ipvs, const struct sync_daemon *ours, struct err *err)
{
	return change_both(ipvs, stop, ours, err);
}

int ipvs_sync_stop_receiver(struct ipvs *ipvs, struct err *err)
{
	struct sync_daemons is = { 0 };
	const int code = ipvs_sync_read(ipvs, &is, err);

	return code || !*is.receiver.device ? code : order(ipvs, IPVS_CMD_DEL_DAEMON, IP_VS_STATE_BACKUP, &is.receiver, err);
}

bool ipvs_sync_may_run(struct ipvs *ipvs)
{
	struct sync_daemons is = { 0 };
	struct err err;

	return ipvs_sync_read(ipvs, &is, &err) < 0 || *is.sender.device || *is.receiver.device;
}
