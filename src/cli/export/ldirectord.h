/* Reads the virtual servers of ldirectord.cf. */
#pragma once
#include "cli/export/lvs_conf.h"
#include "cli/export/notes.h"

/* Does a line of text define a virtual server as ldirectord.cf does? */
bool ldirectord_recognize(const char *text);
/* text: the content of path. Adds to conf, and notes what sluice has no counterpart for. */
void ldirectord_read(const char *path, const char *text, const struct lvs_lookups *lookups, struct lvs_conf *conf,
		     struct notes *notes);
