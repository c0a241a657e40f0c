/* Makes health checks once and now, for commands. */
#pragma once
#include "base/err.h"
#include "check/trials.h"

/* Called often while trials are open. False ends the run, and leaves them open. */
typedef bool check_once_fn(void *ctx, int64_t waited_ms);

/* Tries all at once, and returns when each has a result: after two of the longest timeouts at most, if the process may
 * open a file for each. goes_on may be NULL. */
MUST_CHECK int check_once(struct trials *trials, check_once_fn *goes_on, void *ctx, struct err *err);
