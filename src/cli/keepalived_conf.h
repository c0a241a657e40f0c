/* Reads keepalived.conf and the files that it includes, and takes the load balancing out of it. */
#pragma once
#include "base/err.h"
#include "base/text.h"

/* One setting of a configuration. Borrowed during the call that gets it. */
struct lvs_setting {
	const char *file;
	unsigned line;
	const char *keyword, *value;  /* value: the first word after the keyword, or "" */
	const struct lvs_setting *up; /* the block that it is in; NULL: none */
	bool balances;                /* it belongs to load balancing, and not to VRRP */
};
typedef void lvs_setting_fn(void *ctx, const struct lvs_setting *setting);

/* The whole file. It is an error if that is no text. ret: owned: free() */
MUST_CHECK int lvs_file_read(const char *path, char **ret, struct err *err);

/* Calls each, unless it is NULL, for all settings in their order. Adds the text without those that balance to ret_rest: there,
 * an `include` of files with such settings is replaced by the rest of these files. Fails if it cannot be sure of the blocks. */
MUST_CHECK int keepalived_conf_read(const char *path, lvs_setting_fn *each, void *ctx, struct text *ret_rest, struct err *err);
