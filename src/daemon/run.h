/* The daemon. */
#pragma once
#include "base/err.h"
#include "options/config.h"

/* Runs until SIGTERM or SIGINT, and returns 0. The kernel keeps its state. An error: it could not start, or not begin to serve.
 * config: after config_check(). */
MUST_CHECK int daemon_run(const struct config *config, struct err *err);
