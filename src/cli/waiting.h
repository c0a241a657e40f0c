/* Waits until backends are drained, for `drain --wait` and `wait drained`. Shows a progress bar on
 * a terminal, lines otherwise. */
#pragma once
#include "cli/backends.h"
#include "cli/command.h"
#include "core/model/policy.h"
#include "core/drain/backend_state.h"

#define WAIT_STALLED_MS 10000 /* without progress for this long, a wait points to the manual */

/* text: the value of --timeout, or NULL. If it is wrong, prints why and returns false. */
bool timeout_take(const char *command, const char *text, int64_t *ret_ms);

struct waiting {
	const char *run_dir;
	const struct backend_list *backends;
	int64_t timeout_ms; /* LIMIT_NONE: none; 0: check once */
	bool by_operator;   /* an operator drain: stop waiting if `sluice undrain` ends it */
	enum condition until;
};
/* Waits until this node has no open connection to any of the backends. Continues while sluice restarts, but
 * fails if the first request does. Returns an enum exit_code. */
int waiting_run(const struct waiting *waiting);
/* The same for all nodes of the cluster. */
int waiting_cluster_run(const struct waiting *waiting);
