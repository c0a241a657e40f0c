/* The scripts that stand for keepalived's MISC_CHECK: one for each virtual server, which runs each server's old command. Pure. */
#pragma once
#include "cli/export/lvs_conf.h"

struct wrapped_server {
	struct rs_key key;
	const struct lvs_command *command; /* NULL: keepalived does not check it, so it passes */
};

struct wrapper {
	char *name, *text;
	const struct lvs_command *origin; /* that of its first server */
};
struct wrappers { /* {0} is empty */
	VEC(struct wrapper) list;
};
void wrappers_fini(struct wrappers *wrappers);

/* At least one server has a command. Virtual servers of one group share a wrapper if they can, and so their checks.
 * Returns its name, which is borrowed until wrappers_fini(). */
const char *wrappers_add(struct wrappers *wrappers, const struct vs_key *vs, const struct wrapped_server *servers, size_t n);
