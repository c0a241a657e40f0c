/* What this machine makes of the command of a MISC_CHECK. */
#pragma once
#include "cli/export/lvs_conf.h"

const char *machine_resolve_command(struct lvs_command *command, struct arena *arena); /* as in struct lvs_lookups */
