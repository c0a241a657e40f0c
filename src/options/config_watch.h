/* Follows the file given with --config while the daemon runs. */
#pragma once
#include "options/config.h"
#include "options/unit_file.h"

#include <uv.h>

struct config_watch {
	const struct config *running; /* the configuration at the start */
	char seen[96];                /* identifies the file's last version: device, inode, size, time */
	int verbosity;                /* current settings of the log */
	bool json;
	bool needs_restart; /* the last readable version differs in more than those */
	struct unit_file unit;
};

/* running must outlive watch. Sets up the log. */
void config_watch_init(struct config_watch *watch, const struct config *running);

/* If the file has changed: applies its log settings, and logs which other changes need a restart. If it has an error, logs that and
 * changes nothing. */
void config_watch_look(struct config_watch *watch);
bool config_logs_json(const struct config *config);
