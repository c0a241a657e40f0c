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

/* For tests: one message. -EBADMSG. */
MUST_CHECK int reports_get(const struct nlmsghdr *nlh, struct report *ret);
