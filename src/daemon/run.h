/* The daemon. */
#pragma once
#include "base/err.h"
#include "options/config.h"

struct node;

/* Is asked after each change, and every two seconds. self: this Node; NULL: unknown. */
struct daemon_supervisor {
	bool (*must_stop)(void *ctx, const struct node *self);
	void *ctx;
};
enum { DAEMON_DISMISSED = 1 };

/* Runs until SIGTERM or SIGINT, and returns 0; or until the supervisor, which may be NULL, stops it: DAEMON_DISMISSED.
 * The kernel keeps its state. An error: it could not start. config: after config_check(). */
MUST_CHECK int daemon_run(const struct config *config, const struct daemon_supervisor *supervisor, struct err *err);
