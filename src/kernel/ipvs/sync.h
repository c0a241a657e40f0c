/* The kernel's sync daemons: threads that send IPVS's connections to other directors by multicast, and receive theirs. */
#pragma once
#include "base/err.h"

#include <net/if.h>

struct ipvs;
struct nlmsghdr;

struct sync_daemon {
	char device[IFNAMSIZ]; /* "": it does not run */
	uint32_t id;           /* the receiver takes only messages with this one; 0: all */
};
struct sync_daemons {
	struct sync_daemon sender, receiver; /* the kernel calls them master and backup; a director may run both */
};
/* "eth1" or "eth1:51". -EINVAL. */
MUST_CHECK int sync_daemon_parse(const char *text, struct sync_daemon *ret);
bool sync_daemon_equal(const struct sync_daemon *a, const struct sync_daemon *b);

MUST_CHECK int ipvs_sync_read(struct ipvs *ipvs, struct sync_daemons *ret, struct err *err);
bool ipvs_sync_may_run(struct ipvs *ipvs); /* either of them; keepalived runs only the one that fits its role */
/* Makes both run like this, in place of others. Returns how many it has started. */
MUST_CHECK int ipvs_sync_start(struct ipvs *ipvs, const struct sync_daemon *want, struct err *err);
/* Stops those that run like this. Returns how many. */
MUST_CHECK int ipvs_sync_stop(struct ipvs *ipvs, const struct sync_daemon *ours, struct err *err);
MUST_CHECK int ipvs_sync_stop_receiver(struct ipvs *ipvs, struct err *err); /* also another program's */

MUST_CHECK int ipvs_get_sync(void *ret, const struct nlmsghdr *nlh); /* for struct nl_reader: one of a struct sync_daemons */
