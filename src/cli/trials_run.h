/* Sends the checks of trials.h. */
#pragma once
#include "base/err.h"
#include "cli/trials.h"

/* Tries all at once, and returns when each has a result: after two of the longest timeouts at most, if the process may
 * open a file for each. Says on standard error what it waits for, if that takes long. */
MUST_CHECK int trials_run(struct trials *trials, struct err *err);
