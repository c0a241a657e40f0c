/* How a sluice that only watches tells its state to the other commands: JSON in a file of the run directory, which counts
 * only while that process has it locked. */
#pragma once
#include "base/err.h"

struct json_t;

struct standby_file {
	const char *run_dir;
	int fd;     /* -1: not written yet */
	char *text; /* owned */
};
MUST_CHECK int standby_file_write(struct standby_file *file, struct json_t *state, struct err *err); /* takes state */
void standby_file_close(struct standby_file *file); /* removes it; it may be written again */

/* NULL: no sluice watches here. owned: json_decref() */
struct json_t *standby_file_read(const char *run_dir);
