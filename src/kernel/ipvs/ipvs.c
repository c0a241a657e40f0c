/* IPVS by generic netlink: operations to messages, and messages to rows. IPv4 tables are read by
 * sockopt.c, which is faster. Makes no decisions and remembers nothing of the table. */
#include "kernel/ipvs/ipvs.h"

#include "base/text.h"
#include "kernel/ipvs/large.h"
#include "kernel/ipvs/load.h"
#include "kernel/ipvs/sockopt.h"
#include "kernel/module.h"

#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/ip_vs.h>
#include <string.h>

#define ROOM 512       /* bytes of attributes in one request */
#define PER_SEND 200   /* messages in one datagram; more are no faster */

struct nlmsghdr *ipvs_put(struct nl_batch *batch, uint16_t type, uint16_t flags, uint8_t cmd, uint8_t version)
{
	const struct genlmsghdr head = { .cmd = cmd, .version = version };

	return nl_batch_put(batch, type, flags, &head, sizeof(head), ROOM);
}

static void put_vs_key(struct nlmsghdr *nlh, const struct vs_key *vs)
{
	mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_AF, vs->ip.family);
	if (vs_mark(vs)) {
		mnl_attr_put_u32(nlh, IPVS_SVC_ATTR_FWMARK, vs_mark(vs));
		return;
	}
	mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_PROTOCOL, vs->proto);
	mnl_attr_put(nlh, IPVS_SVC_ATTR_ADDR, sizeof(vs->ip.bytes), vs->ip.bytes);
	mnl_attr_put_u16(nlh, IPVS_SVC_ATTR_PORT, htons(vs->port));
}

/* A netmask says which clients persistence treats as one. IPv4: a mask; IPv6: a prefix length. */
static uint32_t one_client(uint16_t family)
{
	return family == AF_INET ? UINT32_MAX : 128;
}

static void put_vs_attrs(struct nlmsghdr *nlh, const struct vs_attrs *attrs, uint32_t netmask)
{
	const struct ip_vs_flags flags = { attrs->flags & ~VS_FLAG_HASHED, ~0u };

	mnl_attr_put_strz(nlh, IPVS_SVC_ATTR_SCHED_NAME, attrs->sched);
	mnl_attr_put(nlh, IPVS_SVC_ATTR_FLAGS, sizeof(flags), &flags);
	mnl_attr_put_u32(nlh, IPVS_SVC_ATTR_TIMEOUT, attrs->timeout_s);
	mnl_attr_put_u32(nlh, IPVS_SVC_ATTR_NETMASK, netmask);
}

/* The kernel's tunnel types. Kernels before 5.3 lack some of them, and take each tunnel for IPIP. */
static const struct {
	uint32_t method;
	uint8_t tunnel;
} methods[] = {
	[FORWARD_MASQUERADE] = { IP_VS_CONN_F_MASQ, 0 },
	[FORWARD_ROUTE] = { IP_VS_CONN_F_DROUTE, 0 },
	[FORWARD_IPIP] = { IP_VS_CONN_F_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_IPIP },
	[FORWARD_GUE] = { IP_VS_CONN_F_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GUE },
	[FORWARD_GRE] = { IP_VS_CONN_F_TUNNEL, IP_VS_CONN_F_TUNNEL_TYPE_GRE },
};

static void put_forwarding(struct nlmsghdr *nlh, const struct forwarding *f)
{
	const uint8_t method = f->method < ARRAY_SIZE(methods) ? f->method : FORWARD_MASQUERADE; /* another program's real server may have an unknown one */

	mnl_attr_put_u32(nlh, IPVS_DEST_ATTR_FWD_METHOD, methods[method].method);
	if (methods[method].method != IP_VS_CONN_F_TUNNEL)
		return;
	mnl_attr_put_u8(nlh, IPVS_DEST_ATTR_TUN_TYPE, methods[method].tunnel);
	mnl_attr_put_u16(nlh, IPVS_DEST_ATTR_TUN_PORT, htons(f->port));
	mnl_attr_put_u16(nlh, IPVS_DEST_ATTR_TUN_FLAGS, f->checksum);
}

struct rs_attrs ipvs_rs_attrs(uint32_t weight, uint32_t method, uint8_t tunnel, uint16_t port, uint16_t flags)
{
	struct forwarding f = { .method = FORWARD_MASQUERADE };

	while (f.method < ARRAY_SIZE(methods) && (methods[f.method].method != (method & IP_VS_CONN_F_FWD_MASK) || methods[f.method].tunnel != tunnel))
		f.method++;
	f.port = ntohs(port);
	f.checksum = (uint8_t)flags;
	return (struct rs_attrs){ weight < UINT16_MAX ? (uint16_t)weight : UINT16_MAX, f }; /* another program may set more */
}

static void put_rs(struct nlmsghdr *nlh, uint8_t cmd, const struct op *op)
{
	struct nlattr *nest = mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_DEST);

	mnl_attr_put(nlh, IPVS_DEST_ATTR_ADDR, sizeof(op->rs.ip.bytes), op->rs.ip.bytes);
	mnl_attr_put_u16(nlh, IPVS_DEST_ATTR_PORT, op->rs.second ? 0 : htons(op->rs.port));
	mnl_attr_put_u16(nlh, IPVS_DEST_ATTR_ADDR_FAMILY, op->rs.ip.family);
	if (cmd != IPVS_CMD_DEL_DEST) {
		put_forwarding(nlh, &op->rs_attrs.forwarding);
		mnl_attr_put_u32(nlh, IPVS_DEST_ATTR_WEIGHT, op->rs_attrs.weight);
		mnl_attr_put_u32(nlh, IPVS_DEST_ATTR_U_THRESH, 0);
		mnl_attr_put_u32(nlh, IPVS_DEST_ATTR_L_THRESH, 0);
	}
	mnl_attr_nest_end(nlh, nest);
}

void ipvs_put_op(struct nl_batch *batch, uint16_t family, const struct op *op)
{
	static const uint8_t commands[] = {
		[OP_VS_ADD] = IPVS_CMD_NEW_SERVICE, [OP_VS_SET] = IPVS_CMD_SET_SERVICE, [OP_VS_DEL] = IPVS_CMD_DEL_SERVICE,
		[OP_RS_ADD] = IPVS_CMD_NEW_DEST,    [OP_RS_RAISE] = IPVS_CMD_SET_DEST,	[OP_RS_ZERO] = IPVS_CMD_SET_DEST,
		[OP_RS_DEL] = IPVS_CMD_DEL_DEST,
	};
	const uint8_t cmd = op->kind < ARRAY_SIZE(commands) ? commands[op->kind] : 0;
	struct nlmsghdr *nlh = ipvs_put(batch, family, 0, cmd, IPVS_GENL_VERSION);
	struct nlattr *nest = mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_SERVICE);

	assert(cmd);
	put_vs_key(nlh, &op->vs);
	if (cmd == IPVS_CMD_NEW_SERVICE || cmd == IPVS_CMD_SET_SERVICE)
		put_vs_attrs(nlh, &op->attrs, one_client(op->vs.ip.family));
	mnl_attr_nest_end(nlh, nest);
	if (cmd == IPVS_CMD_NEW_DEST || cmd == IPVS_CMD_SET_DEST || cmd == IPVS_CMD_DEL_DEST)
		put_rs(nlh, cmd, op);
	nl_batch_end(batch, nlh);
}

void ipvs_apply(struct ipvs *ipvs, const struct op *ops, size_t n, struct op_result *ret)
{
	CLEANUP(free_p) int *codes = xreallocarray(NULL, n, sizeof(*codes));
	CLEANUP(nl_batch_fini) struct nl_batch batch = { 0 };

	for (size_t i = 0; i < n; i++)
		ipvs_put_op(&batch, ipvs->family, &ops[i]);
	nl_apply(&ipvs->nl, &batch, PER_SEND, codes);
	for (size_t i = 0; i < n; i++)
		ret[i].code = codes[i];
}

static int get_nest(const struct nlmsghdr *nlh, size_t type, const struct nlattr **ret)
{
	static const struct nl_rule rules[] = {
		[IPVS_CMD_ATTR_SERVICE] = { 4, true, false },
		[IPVS_CMD_ATTR_DEST] = { 4, true, false },
	};
	const struct nlattr *attrs[ARRAY_SIZE(rules)];

	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), rules, ARRAY_SIZE(rules), attrs) < 0 || !attrs[type])
		return -EBADMSG;
	*ret = attrs[type];
	return 0;
}

bool ipvs_get_key(uint16_t family, uint32_t mark, uint16_t proto, uint16_t port, struct vs_key *ret)
{
	if (family != AF_INET && family != AF_INET6)
		return false;
	if (mark) {
		*ret = vs_of_mark((uint8_t)family, mark);
		return true;
	}
	if (proto != PROTO_TCP && proto != PROTO_UDP && proto != PROTO_SCTP)
		return false;
	*ret = (struct vs_key){ .ip.family = (uint8_t)family, .proto = (uint8_t)proto, .port = ntohs(port) };
	return true;
}

int ipvs_get_vs_entry(const struct nlmsghdr *nlh, struct vs_entry *ret)
{
	static const struct nl_rule rules[] = {
		[IPVS_SVC_ATTR_AF] = { 2, true, true },
		[IPVS_SVC_ATTR_PROTOCOL] = { 2, true, false },
		[IPVS_SVC_ATTR_ADDR] = { 4, true, false },
		[IPVS_SVC_ATTR_PORT] = { 2, true, false },
		[IPVS_SVC_ATTR_FWMARK] = { 4, true, false },
		[IPVS_SVC_ATTR_SCHED_NAME] = { 1, true, true },
		[IPVS_SVC_ATTR_FLAGS] = { sizeof(struct ip_vs_flags), true, true },
		[IPVS_SVC_ATTR_TIMEOUT] = { 4, true, true },
		[IPVS_SVC_ATTR_NETMASK] = { 4, true, false },
		[IPVS_SVC_ATTR_PE_NAME] = { 1, true, false },
	};
	const struct nlattr *nest, *at[ARRAY_SIZE(rules)];
	struct vs_entry vs = { 0 };
	uint16_t family, proto;
	uint32_t mark;

	if (get_nest(nlh, IPVS_CMD_ATTR_SERVICE, &nest) < 0 || nl_attrs_in(nest, rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	family = nl_u16(at[IPVS_SVC_ATTR_AF]);
	proto = nl_u16(at[IPVS_SVC_ATTR_PROTOCOL]);
	mark = nl_u32(at[IPVS_SVC_ATTR_FWMARK]);
	if (!mark && (!at[IPVS_SVC_ATTR_PROTOCOL] || !at[IPVS_SVC_ATTR_ADDR] || !at[IPVS_SVC_ATTR_PORT]))
		return -EBADMSG;
	if (!ipvs_get_key(family, mark, proto, nl_u16(at[IPVS_SVC_ATTR_PORT]), &vs.key))
		return 1;
	vs.attrs.flags = nl_u32(at[IPVS_SVC_ATTR_FLAGS]); /* the first field; the mask follows */
	vs.attrs.timeout_s = nl_u32(at[IPVS_SVC_ATTR_TIMEOUT]);
	vs.by_network = vs.attrs.flags & VS_FLAG_PERSISTENT && nl_u32(at[IPVS_SVC_ATTR_NETMASK]) != one_client(family);
	if ((!mark && nl_ip(at[IPVS_SVC_ATTR_ADDR], (uint8_t)family, &vs.key.ip) < 0) ||
	    nl_str(at[IPVS_SVC_ATTR_SCHED_NAME], vs.attrs.sched, sizeof(vs.attrs.sched)) < 0 ||
	    (at[IPVS_SVC_ATTR_PE_NAME] && nl_str(at[IPVS_SVC_ATTR_PE_NAME], vs.engine, sizeof(vs.engine)) < 0))
		return -EBADMSG;
	*ret = vs;
	return 0;
}

int ipvs_get_vs(const struct nlmsghdr *nlh, struct vs_row *ret)
{
	struct vs_entry vs;
	const int code = ipvs_get_vs_entry(nlh, &vs);

	if (!code)
		*ret = (struct vs_row){ .key = vs.key, .attrs = vs.attrs };
	return code;
}

/* stats: IPVS_SVC_ATTR_STATS64 or IPVS_DEST_ATTR_STATS64. */
static int get_stats(const struct nlattr *stats, struct traffic_count *ret, uint32_t *ret_connections)
{
	static const struct nl_rule counts[] = {
		[IPVS_STATS_ATTR_CONNS] = { 8, true, false },
		[IPVS_STATS_ATTR_INPKTS] = { 8, true, true },
		[IPVS_STATS_ATTR_OUTPKTS] = { 8, true, true },
		[IPVS_STATS_ATTR_INBYTES] = { 8, true, true },
		[IPVS_STATS_ATTR_OUTBYTES] = { 8, true, true },
	};
	const struct nlattr *at[ARRAY_SIZE(counts)];

	if (nl_attrs_in(stats, counts, ARRAY_SIZE(counts), at) < 0)
		return -EBADMSG;
	if (ret_connections && at[IPVS_STATS_ATTR_CONNS])
		*ret_connections = (uint32_t)mnl_attr_get_u64(at[IPVS_STATS_ATTR_CONNS]);
	*ret = (struct traffic_count){
		.packets = { mnl_attr_get_u64(at[IPVS_STATS_ATTR_INPKTS]), mnl_attr_get_u64(at[IPVS_STATS_ATTR_OUTPKTS]) },
		.bytes = { mnl_attr_get_u64(at[IPVS_STATS_ATTR_INBYTES]), mnl_attr_get_u64(at[IPVS_STATS_ATTR_OUTBYTES]) },
	};
	return 0;
}

int ipvs_get_traffic(void *ret, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [IPVS_SVC_ATTR_STATS64] = { 4, true, true } };
	const struct nlattr *nest, *stats[ARRAY_SIZE(rules)];

	if (get_nest(nlh, IPVS_CMD_ATTR_SERVICE, &nest) < 0 || nl_attrs_in(nest, rules, ARRAY_SIZE(rules), stats) < 0)
		return -EBADMSG;
	return get_stats(stats[IPVS_SVC_ATTR_STATS64], ret, NULL);
}

/* Port 0 is the port of the client's packet. */
struct rs_key ipvs_rs_key(const struct vs_key *vs, uint16_t port)
{
	return (struct rs_key){ .ip.family = vs->ip.family, .port = port ? ntohs(port) : vs->port, .second = !port && vs->port };
}

int ipvs_get_rs_entry(const struct nlmsghdr *nlh, const struct vs_key *vs, struct rs_entry *ret)
{
	static const struct nl_rule rules[] = {
		[IPVS_DEST_ATTR_ADDR] = { 4, true, true },
		[IPVS_DEST_ATTR_PORT] = { 2, true, true },
		[IPVS_DEST_ATTR_FWD_METHOD] = { 4, true, false },
		[IPVS_DEST_ATTR_TUN_TYPE] = { 1, true, false },
		[IPVS_DEST_ATTR_TUN_PORT] = { 2, true, false },
		[IPVS_DEST_ATTR_TUN_FLAGS] = { 2, true, false },
		[IPVS_DEST_ATTR_WEIGHT] = { 4, true, true },
		[IPVS_DEST_ATTR_U_THRESH] = { 4, true, false },
		[IPVS_DEST_ATTR_ACTIVE_CONNS] = { 4, true, true },
		[IPVS_DEST_ATTR_INACT_CONNS] = { 4, true, true },
		[IPVS_DEST_ATTR_PERSIST_CONNS] = { 4, true, true },
		[IPVS_DEST_ATTR_ADDR_FAMILY] = { 2, true, false },
		[IPVS_DEST_ATTR_STATS64] = { 4, true, false },
	};
	const struct nlattr *nest, *at[ARRAY_SIZE(rules)];
	struct traffic_count traffic_count = { 0 };
	struct rs_row row = { 0 };
	uint16_t family;

	if (get_nest(nlh, IPVS_CMD_ATTR_DEST, &nest) < 0 || nl_attrs_in(nest, rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	family = at[IPVS_DEST_ATTR_ADDR_FAMILY] ? nl_u16(at[IPVS_DEST_ATTR_ADDR_FAMILY]) : vs->ip.family;
	if (family != AF_INET && family != AF_INET6)
		return 1;
	row.key = ipvs_rs_key(vs, nl_u16(at[IPVS_DEST_ATTR_PORT]));
	row.attrs = ipvs_rs_attrs(nl_u32(at[IPVS_DEST_ATTR_WEIGHT]),
				  at[IPVS_DEST_ATTR_FWD_METHOD] ? nl_u32(at[IPVS_DEST_ATTR_FWD_METHOD]) : IP_VS_CONN_F_MASQ,
				  at[IPVS_DEST_ATTR_TUN_TYPE] ? mnl_attr_get_u8(at[IPVS_DEST_ATTR_TUN_TYPE]) : 0,
				  at[IPVS_DEST_ATTR_TUN_PORT] ? nl_u16(at[IPVS_DEST_ATTR_TUN_PORT]) : 0,
				  at[IPVS_DEST_ATTR_TUN_FLAGS] ? nl_u16(at[IPVS_DEST_ATTR_TUN_FLAGS]) : 0);
	row.active = nl_u32(at[IPVS_DEST_ATTR_ACTIVE_CONNS]);
	row.inactive = nl_u32(at[IPVS_DEST_ATTR_INACT_CONNS]);
	row.templates = nl_u32(at[IPVS_DEST_ATTR_PERSIST_CONNS]);
	if (nl_ip(at[IPVS_DEST_ATTR_ADDR], (uint8_t)family, &row.key.ip) < 0 ||
	    (at[IPVS_DEST_ATTR_STATS64] && get_stats(at[IPVS_DEST_ATTR_STATS64], &traffic_count, &row.connections) < 0))
		return -EBADMSG;
	for (int i = 0; i < 2; i++) {
		row.packets[i] = (uint32_t)traffic_count.packets[i];
		row.bytes[i] = (uint32_t)traffic_count.bytes[i];
	}
	*ret = (struct rs_entry){ row, nl_u32(at[IPVS_DEST_ATTR_WEIGHT]), nl_u32(at[IPVS_DEST_ATTR_U_THRESH]) > 0 };
	return 0;
}

int ipvs_get_rs(const struct nlmsghdr *nlh, const struct vs_key *vs, struct rs_row *ret)
{
	struct rs_entry rs;
	const int code = ipvs_get_rs_entry(nlh, vs, &rs);

	if (code)
		return code;
	if (rs.row.key.ip.family != vs->ip.family)
		return 1; /* a tunnel */
	*ret = rs.row;
	return 0;
}

int ipvs_take_vs(void *ctx, const struct nlmsghdr *nlh)
{
	struct kernel_vss *ret = ctx;
	struct vs_row row;
	int code = ipvs_get_vs(nlh, &row);

	if (code == 0)
		*vec_push(&ret->rows) = row;
	return code < 0 ? code : 0;
}

static const struct nl_reader ignore;

/* Each virtual server has a reference to the module, also those of other network namespaces. */
int64_t ipvs_count_vss(struct ipvs *ipvs)
{
	const int64_t refs = module_refcount("ip_vs", &ipvs->refcount_fd);

	return refs < IPVS_LARGE ? refs : ipvs_large_count();
}

static bool list_without_dump(struct ipvs *ipvs, const struct vs_keys *expected, struct kernel_vss *ret)
{
	if (module_refcount("ip_vs", &ipvs->refcount_fd) >= IPVS_LARGE)
		return ipvs_large_list(ipvs, expected, ret);
	return ipvs_sockopt_list_vs(ipvs->sockopt_fd, &ipvs->refcount_fd, ret);
}

int ipvs_list_vs(struct ipvs *ipvs, const struct vs_keys *expected, struct kernel_vss *ret, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	int code;

	if (!ipvs->family)
		return 0;
	code = ipvs_load(ipvs, err); /* the family gets another number whenever the module is loaded */
	if (!code && ipvs->sockopt_fd >= 0 && list_without_dump(ipvs, expected, ret))
		return 0;
	if (!code) {
		ipvs_put_list(&ask, ipvs->family, NULL);
		code = nl_list(&ipvs->nl, &ask, ipvs_take_vs, ret, &ret->rows.n, err);
	}
	if (code)
		err_wrap(err, "list virtual servers");
	return code;
}

struct rs_reading {
	struct kernel_rss *ret;
	size_t start;
	const struct vs_key *vs;
	bool any;
};

static int rs_read_row(void *ctx, const struct nlmsghdr *nlh)
{
	struct rs_reading *r = ctx;
	struct rs_row row;
	int code = ipvs_get_rs(nlh, r->vs, &row);

	r->any = true;
	if (code == 0)
		*vec_push(&r->ret->rows) = row;
	return code < 0 ? code : 0;
}

static void rs_restart(void *ctx)
{
	struct rs_reading *r = ctx;

	r->ret->rows.n = r->start;
	r->any = false;
}

static void put_question(struct nl_batch *ask, uint16_t family, uint8_t cmd, uint16_t flags, const struct vs_key *vs)
{
	struct nlmsghdr *nlh = ipvs_put(ask, family, flags, cmd, IPVS_GENL_VERSION);
	struct nlattr *nest = vs ? mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_SERVICE) : NULL;

	if (vs) {
		put_vs_key(nlh, vs);
		mnl_attr_nest_end(nlh, nest);
	}
	nl_batch_end(ask, nlh);
}

void ipvs_put_list(struct nl_batch *batch, uint16_t family, const struct vs_key *vs)
{
	put_question(batch, family, vs ? IPVS_CMD_GET_DEST : IPVS_CMD_GET_SERVICE, NLM_F_DUMP, vs);
}

void ipvs_put_find(struct nl_batch *batch, uint16_t family, const struct vs_key *vs)
{
	put_question(batch, family, IPVS_CMD_GET_SERVICE, 0, vs);
}

/* Sends a request that names vs: for its real servers, or for itself. */
static int ask_vs(struct ipvs *ipvs, uint8_t cmd, uint16_t flags, const struct vs_key *vs,
		  const struct nl_reader *reader, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	put_question(&ask, ipvs->family, cmd, flags, vs);
	return nl_read(&ipvs->nl, &ask, reader, err);
}

int ipvs_list_rs(struct ipvs *ipvs, const struct vs_key *vs, struct kernel_rss *ret, struct err *err)
{
	struct rs_reading r = { ret, ret->rows.n, vs, false };
	const struct nl_reader reader = { rs_read_row, rs_restart, &r };
	char text[VS_TEXT];
	int code = -ENOPROTOOPT;

	if (!ipvs->family)
		return err_set(err, -ESRCH, "%s: the kernel has no IPVS", vs_format(vs, text));
	if (vs->ip.family == AF_INET && ipvs->sockopt_fd >= 0)
		code = ipvs_sockopt_list_rs(ipvs->sockopt_fd, vs, ret, err);
	if (code == -ENOPROTOOPT) {
		code = ask_vs(ipvs, IPVS_CMD_GET_DEST, NLM_F_DUMP, vs, &reader, err);
		if (!code && !r.any) /* the dump of a virtual server that does not exist also succeeds */
			code = ask_vs(ipvs, IPVS_CMD_GET_SERVICE, NLM_F_ACK, vs, &ignore, err);
	}
	if (code) {
		rs_restart(&r);
		err_wrap(err, "list real servers of %s", vs_format(vs, text));
	}
	return code;
}

int ipvs_read_traffic(struct ipvs *ipvs, const struct vs_key *vs, struct traffic_count *ret, struct err *err)
{
	const struct nl_reader reader = { ipvs_get_traffic, NULL, ret };
	char text[VS_TEXT];
	int code = ask_vs(ipvs, IPVS_CMD_GET_SERVICE, NLM_F_ACK, vs, &reader, err);

	if (code)
		err_wrap(err, "read traffic of %s", vs_format(vs, text));
	return code;
}

/* Asks for a virtual server that the kernel always refuses, but only after it has looked for the scheduler
 * (ip_vs_add_service()): for IPv6 a prefix length of 0 gives EINVAL, for IPv4 a persistence engine that does
 * not exist gives ENOENT. */
static int ask_sched(struct ipvs *ipvs, const struct vs_key *vs, const struct vs_attrs *attrs, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	struct nlmsghdr *nlh = ipvs_put(&ask, ipvs->family, NLM_F_ACK, IPVS_CMD_NEW_SERVICE, IPVS_GENL_VERSION);
	struct nlattr *nest = mnl_attr_nest_start(nlh, IPVS_CMD_ATTR_SERVICE);

	put_vs_key(nlh, vs);
	put_vs_attrs(nlh, attrs, 0);
	if (vs->ip.family == AF_INET)
		mnl_attr_put_strz(nlh, IPVS_SVC_ATTR_PE_NAME, "nosuch");
	mnl_attr_nest_end(nlh, nest);
	nl_batch_end(&ask, nlh);
	return nl_read(&ipvs->nl, &ask, &ignore, err);
}

/* For nodes without IPv6, where ENOENT may have both reasons. But the request has loaded the scheduler's
 * module if there is one. */
static int ask_sched_ipv4(struct ipvs *ipvs, const struct vs_attrs *attrs, struct err *err)
{
	static const struct vs_key key = { { AF_INET, { 192, 0, 2, 1 } }, PROTO_TCP, 1 };
	CLEANUP(free_p) char *module = xfmt("ip_vs_%s", attrs->sched), *symbol = xfmt("ip_vs_%s_schedule", attrs->sched);
	int code = ask_sched(ipvs, &key, attrs, err);

	return code == -ENOENT && module_present(module, symbol) ? -EINVAL : code;
}

int ipvs_scheduler(struct ipvs *ipvs, const char *sched, struct err *err)
{
	static const struct vs_key key = { { AF_INET6, { 0x01, 0x00 } }, PROTO_TCP, 1 }; /* in the discard prefix */
	struct vs_attrs attrs = { 0 };
	int code;

	if (!*sched || strlen(sched) >= sizeof(attrs.sched))
		return err_set(err, -ENOENT, "scheduler %s: not a valid name", sched);
	strcpy(attrs.sched, sched);
	code = ask_sched(ipvs, &key, &attrs, err);
	if (code == -EAFNOSUPPORT)
		code = ask_sched_ipv4(ipvs, &attrs, err);
	if (code == -EINVAL)
		return 0;
	if (code == -ENOENT)
		return err_set(err, code, "this kernel has no scheduler %s (module ip_vs_%s)", sched, sched);
	if (code == 0)
		return err_set(err, -EPROTO, "scheduler %s: the kernel added a virtual server that it should have refused", sched);
	err_wrap(err, "scheduler %s", sched);
	return code;
}

int ipvs_get_family(void *ret, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [CTRL_ATTR_FAMILY_ID] = { 2, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), rules, ARRAY_SIZE(rules), at) < 0 ||
	    nl_u16(at[CTRL_ATTR_FAMILY_ID]) < NLMSG_MIN_TYPE)
		return -EBADMSG;
	*(uint16_t *)ret = nl_u16(at[CTRL_ATTR_FAMILY_ID]);
	return 0;
}

static int get_buckets(void *ret, const struct nlmsghdr *nlh)
{
	static const struct nl_rule rules[] = { [IPVS_INFO_ATTR_CONN_TAB_SIZE] = { 4, true, true } };
	const struct nlattr *at[ARRAY_SIZE(rules)];

	if (nl_attrs_of(nlh, sizeof(struct genlmsghdr), rules, ARRAY_SIZE(rules), at) < 0)
		return -EBADMSG;
	*(uint32_t *)ret = nl_u32(at[IPVS_INFO_ATTR_CONN_TAB_SIZE]);
	return 0;
}

int ipvs_open(struct ipvs *ipvs, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };
	int code = nl_open(&ipvs->nl, NETLINK_GENERIC, err);

	if (code)
		return code;
	ipvs->sockopt_fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	code = ipvs_load(ipvs, err);
	if (!code) {
		nl_batch_end(&ask, ipvs_put(&ask, ipvs->family, NLM_F_ACK, IPVS_CMD_GET_INFO, IPVS_GENL_VERSION));
		code = nl_read(&ipvs->nl, &ask, &(struct nl_reader){ get_buckets, NULL, &ipvs->buckets }, err);
	}
	if (code) {
		err_wrap(err, "IPVS");
		ipvs_close(ipvs);
	}
	return code;
}

void ipvs_close(struct ipvs *ipvs)
{
	nl_close(&ipvs->nl);
	if (ipvs->sockopt_fd > 0)
		close(ipvs->sockopt_fd);
	if (ipvs->refcount_fd)
		close(ipvs->refcount_fd);
	ipvs->sockopt_fd = -1;
	ipvs->refcount_fd = 0;
	ipvs->family = 0;
}
