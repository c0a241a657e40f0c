/* Keeps the machine's state for the next process. The journal would not do: a hand-over removes it. Like the journal, the
 * file is valid for one boot and one network namespace. */
#pragma once
#include "kernel/inspect/proxy_rules.h"
#include "ownership/machine.h"

#define OWNERSHIP_FILE "ownership" /* in the run directory */

/* In NEW and WATCHING, it removes the file. */
MUST_CHECK int saved_state_write(const char *run_dir, const struct ownership *o, const struct proxy_rules *rules,
				 struct err *err);
/* False: there is no valid file. */
bool saved_state_read(const char *run_dir, struct ownership *ret, struct proxy_rules *ret_rules);
