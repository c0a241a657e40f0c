/* Notices an edit of the options in the environment file of sluice.service, which only a restart applies. */
#pragma once
#include <stdbool.h>
#include <stdint.h>

#define UNIT_FILE "/etc/default/sluice"
#define UNIT_VARIABLE "SLUICE_OPTIONS"
#define UNIT_RESTART "`systemctl restart sluice`"

struct unit_file {
	bool in_use;     /* at the start, the command line had the file's options */
	uint64_t digest; /* of those */
};

void unit_file_init(struct unit_file *file);
bool unit_file_is_edited(const struct unit_file *file); /* comments and quoting do not count. false if it cannot be read */
