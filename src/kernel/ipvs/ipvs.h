/* IPVS by generic netlink: messages and rows. */
#pragma once
#include "kernel/kernel.h"
#include "kernel/netlink.h"

/* How long the kernel remembers a connection without packets. */
#define IPVS_DEFAULT_UDP_S 300u
struct ipvs_timeouts {
	uint32_t tcp_s, tcp_fin_s, udp_s;
};

/* All that the kernel says of a virtual or real server, also what rows leave out because sluice never sets it. */
struct vs_entry {
	struct vs_key key;
	struct vs_attrs attrs;
	bool by_network;        /* persistence treats the clients of a network as one */
	char engine[SCHED_MAX]; /* of persistence: "sip"; "": none */
};
struct rs_entry {
	struct rs_row row; /* its family may differ from that of its virtual server */
	uint32_t weight;   /* may be more than row has room for */
	bool limited;      /* it has a threshold of connections */
};

struct ipvs {
	struct nl_sock nl;
	int sockopt_fd;  /* an IPv4 socket for sockopt.h; -1: none */
	int refcount_fd; /* for module_refcount() */
	uint32_t buckets; /* of the connection table, when it was opened */
	uint16_t family; /* the message type of IPVS; 0: the kernel has no IPVS, so its table reads as empty */
};

/* Loads the module if necessary. -ENOENT: the kernel has no IPVS; -EPERM. owned: ipvs_close(). */
MUST_CHECK int ipvs_open(struct ipvs *ipvs, struct err *err);
void ipvs_close(struct ipvs *ipvs);

/* As in kernel.h. */
MUST_CHECK int ipvs_list_vs(struct ipvs *ipvs, const struct vs_keys *expected, struct kernel_vss *ret, struct err *err);
int64_t ipvs_count_vss(struct ipvs *ipvs);
MUST_CHECK int ipvs_list_rs(struct ipvs *ipvs, const struct vs_key *vs, struct kernel_rss *ret, struct err *err);
MUST_CHECK int ipvs_read_traffic(struct ipvs *ipvs, const struct vs_key *vs, struct traffic_count *ret, struct err *err);
void ipvs_apply(struct ipvs *ipvs, const struct op *ops, size_t n, struct op_result *ret);
MUST_CHECK int ipvs_scheduler(struct ipvs *ipvs, const char *sched, struct err *err);

MUST_CHECK int ipvs_query_timeouts(struct ipvs *ipvs, struct ipvs_timeouts *ret, struct err *err);
/* The present values, or the kernel's defaults if it does not say. */
void ipvs_read_timeouts(struct ipvs *ipvs, struct ipvs_timeouts *ret);
/* As in linux/linux.h. */
MUST_CHECK int ipvs_set_timeouts(struct ipvs *ipvs, const struct ipvs_timeouts *want, struct ipvs_timeouts *ret_was, struct err *err);

/* From the kernel's values; port in network byte order. An unknown way gives one that equals none of ours. */
struct rs_attrs ipvs_rs_attrs(uint32_t weight, uint32_t method, uint8_t tunnel, uint16_t port, uint16_t flags);
/* For tests, and for the other files of IPVS. op is OP_VS_* or OP_RS_*. */
struct nlmsghdr *ipvs_put(struct nl_batch *batch, uint16_t type, uint16_t flags, uint8_t cmd, uint8_t version); /* begins a message */
void ipvs_put_list(struct nl_batch *batch, uint16_t family, const struct vs_key *vs); /* asks for all virtual servers, or for the real servers of vs */
void ipvs_put_find(struct nl_batch *batch, uint16_t family, const struct vs_key *vs); /* asks for vs itself */
void ipvs_put_op(struct nl_batch *batch, uint16_t family, const struct op *op);
/* The key for a firewall mark or, if mark is 0, for protocol and port (in network byte order); the
 * caller adds the address. False: struct vs_key cannot name this virtual server. */
MUST_CHECK bool ipvs_get_key(uint16_t family, uint32_t mark, uint16_t proto, uint16_t port, struct vs_key *ret);
/* 0: *ret is written; 1: struct vs_key cannot name the entry; -EBADMSG. */
MUST_CHECK int ipvs_get_vs(const struct nlmsghdr *nlh, struct vs_row *ret);
MUST_CHECK int ipvs_take_vs(void *ctx, const struct nlmsghdr *nlh); /* for struct nl_reader: appends to a struct kernel_vss */
struct rs_key ipvs_rs_key(const struct vs_key *vs, uint16_t port); /* without its address. port: in network byte order */
MUST_CHECK int ipvs_get_rs(const struct nlmsghdr *nlh, const struct vs_key *vs, struct rs_row *ret);
/* The same for the entries of any program; 1 only for an unknown family or protocol. */
MUST_CHECK int ipvs_get_vs_entry(const struct nlmsghdr *nlh, struct vs_entry *ret);
MUST_CHECK int ipvs_get_rs_entry(const struct nlmsghdr *nlh, const struct vs_key *vs, struct rs_entry *ret);
void ipvs_put_timeouts(struct nl_batch *batch, uint16_t family, const struct ipvs_timeouts *timeouts);
/* For struct nl_reader, to read a struct traffic_count; a struct ipvs_timeouts, with 0 for a protocol that the kernel was built without; and
 * the message type (uint16_t) from the answer to CTRL_CMD_GETFAMILY. */
MUST_CHECK int ipvs_get_traffic(void *ret, const struct nlmsghdr *nlh);
MUST_CHECK int ipvs_get_timeouts(void *ret, const struct nlmsghdr *nlh);
MUST_CHECK int ipvs_get_family(void *ret, const struct nlmsghdr *nlh);
