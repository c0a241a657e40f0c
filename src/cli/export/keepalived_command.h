/* The command of a MISC_CHECK. */
#pragma once
#include "cli/export/keepalived_settings.h"

/* In r->arena. NULL: it is lost. No note has its arguments, which may hold a password. */
const struct lvs_command *keepalived_command_read(struct keepalived_reading *r, const struct setting *check);
