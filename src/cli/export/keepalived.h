/* Reads the virtual servers of keepalived.conf. */
#pragma once
#include "cli/export/lvs_conf.h"
#include "cli/export/notes.h"

/* text: the content of path. Adds to conf, and notes what sluice has no counterpart for. After a failure, neither has changed. */
MUST_CHECK int keepalived_read(const char *path, const char *text, const struct lvs_lookups *lookups, struct lvs_conf *conf,
			       struct notes *notes, struct err *err);
/* The same from the file, without notes. lookups: as for keepalived_parse(). */
MUST_CHECK int keepalived_read_file(const char *path, const struct lvs_lookups *lookups, struct lvs_conf *conf, struct err *err);
/* The text without the load balancing. ret: owned: free() */
MUST_CHECK int keepalived_vrrp_only(const char *path, const char *text, const struct lvs_lookups *lookups, char **ret,
				    struct err *err);
