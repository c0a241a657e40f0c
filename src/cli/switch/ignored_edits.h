/* Notices edits of keepalived's servers during a trial, which the drop-in makes void. The daemon cannot read those files.
 *
 * A record has the servers in keepalived's file as of the take-over. A server that has joined or left since then is an
 * ignored edit, unless sluice's files agree. So edits of sluice's files alone never count. */
#pragma once
#include "base/err.h"

/* Starts from the servers that conf_path has now. manifests: as --manifests. */
MUST_CHECK int ignored_edits_reset(const char *conf_path, const char *manifests, struct err *err);
/* A sentence about them. NULL: there are none, or a file cannot be read, as without root. owned: free() */
char *ignored_edits_find(void);
/* Logs them. Without any, it updates the record, so that sluice's files may later undo an edit that both have got. */
void ignored_edits_log(void);
