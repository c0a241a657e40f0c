/* The daemon's own process: its limits, its privileges, and the lock that makes it the only one. */
#pragma once
#include "base/err.h"

void process_allow_descriptors(void); /* raises the limit of open files as far as allowed */

/* Writes PROC/self/oom_score_adj if it differs. -EACCES: lowering it needs CAP_SYS_RESOURCE. */
MUST_CHECK int process_oom_score(const char *proc, int score, struct err *err);

/* Permanent, and only for this thread: call it before there are others. It never adds a capability. */
MUST_CHECK int process_drop_capabilities(struct err *err);

/* Only one sluice may run in a network namespace, whatever its run directory: two would keep undoing each other's changes.
 * Locks the namespace until *ret_fd is closed. -EBUSY: another sluice has locked it. Any user can take the name, so the lock
 * of an ordinary user is ignored: then *ret_fd is -1, and ret_warning says so. */
MUST_CHECK int instance_hold(int *ret_fd, struct err *ret_warning, struct err *err);
bool instance_held(void); /* by a process of this user, of root, or of the owner of /run/sluice */
