/* The operator drains of a director, for its next boot. A file in the state directory. Format 1; later versions must read it.
 * The journal has the same drains with their times, and counts until then. */
#pragma once
#include "base/err.h"
#include "core/drain/operator_drain.h"

char *lasting_drains_path(const char *state_dir, const char *run_dir); /* owned: free() */

/* Returns when the list would survive a power failure. After an error, there is no older list, unless the disk is read-only. */
MUST_CHECK int lasting_drains_write(const char *path, const struct operator_drains *drains, struct err *err);
/* Adds them to ret, the oldest first, without times. Errors are those of state_file_read(). */
MUST_CHECK int lasting_drains_read(const char *path, struct operator_drains *ret, struct err *err);
