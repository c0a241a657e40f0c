/* The connections of a real server, from conntrack (nfnetlink). */
#pragma once
#include "kernel/ipvs/ipvs.h"
#include "kernel/kernel.h"
#include "kernel/netlink.h"

struct flows {
	struct nl_sock nl;
	struct ipvs_timeouts ipvs; /* set before flows_list(), which calculates when IPVS forgets a connection */
	bool absent; /* the kernel had no conntrack module for this. Do not ask again: each request starts modprobe */
};

/* Opens the socket. Only flows_list() may load a module. owned: flows_close(). */
MUST_CHECK int flows_open(struct flows *flows, struct err *err);
void flows_close(struct flows *flows);

/* As in kernel.h. */
MUST_CHECK int flows_list(struct flows *flows, const struct vs_key *vs, const struct rs_key *rs, size_t max, struct kernel_flows *ret,
			  struct err *err);

/* For operations of one kind. Returns how many entries it has deleted; a failure only delays their clients.
 * OP_SERVE: the UDP flows that IPVS has not translated. They began before there was a virtual server, and would bypass it.
 * OP_RS_ZERO with forget: connections that the server has not answered. IPVS would drop their next SYN. */
size_t flows_forget(struct flows *flows, const struct op *ops, size_t n);
/* As forget_gap() in kernel.h. IPVS and nat rules can change an entry only at its first packet. So this deletes the UDP flows and
 * unanswered connections that have no backend, and after KERNEL_GAP_FILTER the unanswered ones that are not masqueraded.
 * After KERNEL_GAP_ARRIVAL it spares TCP connections that are past their SYN, and answered UDP flows unless GAP_MASQUERADED. */
void flows_forget_gap(struct flows *flows, struct gap_key *keys, size_t n, enum kernel_gap gap);

/* Fits the older entries of these virtual servers to the filter's rules for direct routing. Changes keys. A failure costs only
 * those connections. */
void flows_adopt_one_way(struct flows *flows, struct gap_key *keys, size_t n);

/* For tests: the request, and one row of the answer. */
void flows_put(struct nl_batch *batch, const struct vs_key *vs, const struct rs_key *rs);
/* 0: *ret is written; 1: not a connection through this real server; -EBADMSG. */
MUST_CHECK int flows_get(const struct nlmsghdr *nlh, const struct vs_key *vs, const struct rs_key *rs, struct flow *ret);
/* The same for any connection of a family; family 0: of both. */
MUST_CHECK int flows_get_any(const struct nlmsghdr *nlh, uint8_t family, struct connection *ret);
