/* `sluice probe complete`: has this machine applied all of its Services at any time since its boot? */
#pragma once
#include "base/err.h"

struct checker;
struct reconcile;
struct source;

#define COMPLETE_FILE "complete" /* in the run directory, which a boot empties */

/* Creates that file when the answer first is yes. -EAGAIN: no, and err says why; it may be NULL. */
MUST_CHECK int complete_check(struct reconcile *reconcile, const struct source *source, const struct checker *checker,
			      const char *run_dir, struct err *err);
