/* Listens to what the packet filter reports of refused, unanswered and answered connections (nfnetlink_log). */
#pragma once
#include "core/health/evidence.h"
#include "kernel/netlink.h"

struct reports {
	struct nl_sock nl;
};

/* Fails if the kernel cannot do it, or another program listens to REPORT_GROUP. owned: reports_close(), also after a failure. */
MUST_CHECK int reports_open(struct reports *reports, struct err *err);
/* Would reports_open() fail for lack of a kernel feature? Binds nothing, but may load modules. nl: NETLINK_NETFILTER. */
bool reports_are_unsupported(struct nl_sock *nl);
void reports_close(struct reports *reports);
/* Does not block. Reports that were lost come again, with the next connection that fails. */
void reports_read(struct reports *reports, void (*each)(void *ctx, const struct report *report), void *ctx);

/* The same for LARGE_GROUP, whose reports are the first bytes of packets. device: the index of the one that it came in by. */
typedef void head_fn(void *ctx, const uint8_t *head, size_t n, uint32_t device);
MUST_CHECK int reports_open_heads(struct reports *reports, uint32_t head_size, struct err *err);
void reports_read_heads(struct reports *reports, head_fn *each, void *ctx);

/* For tests: one message. -EBADMSG. */
MUST_CHECK int reports_get(const struct nlmsghdr *nlh, struct report *ret);
