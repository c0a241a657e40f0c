/* The daemon. */
#pragma once
#include "base/err.h"
#include "options/config.h"

enum { DAEMON_HANDED_BACK = 1, DAEMON_DISPLACED }; /* it has ended by itself: see tenure.h */

/* Runs until SIGTERM or SIGINT, and returns 0; the kernel keeps its state. An error: it could not start. config: after config_check(). */
MUST_CHECK int daemon_run(const struct config *config, struct err *err);
