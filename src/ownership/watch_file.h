/* How a sluice that only watches tells its state to the other commands: JSON in a file of the run directory, which counts
 * only while that process has it locked. */
#pragma once
#include "base/err.h"

struct json_t;

#define WATCH_FLAGS "flags" /* the member with config_flags_json() */

struct watch_file {
	const char *run_dir;
	int fd;     /* -1: not written yet */
	char *text; /* owned */
};
MUST_CHECK int watch_file_write(struct watch_file *file, struct json_t *state, struct err *err); /* takes state */
void watch_file_close(struct watch_file *file); /* removes it; it may be written again */

/* NULL: no sluice watches here. owned: json_decref() */
struct json_t *watch_file_read(const char *run_dir);
