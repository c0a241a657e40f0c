/* What `sluice take-over` needs of the export. from: keepalived's file. Both print, and return an enum exit_code. */
#pragma once
#include "cli/export/director.h"

int export_short_file(const char *from, enum wrapper_stage stage);
int export_wrappers(const char *from); /* each line of each, after its name and a blank. They may hold passwords */
