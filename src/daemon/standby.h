/* `sluice run` with --serve=if-given or if-alone: watches while the node is another proxy's, and serves while it is not. */
#pragma once
#include "options/config.h"

/* As daemon_run(). */
MUST_CHECK int standby_run(const struct config *config, struct err *err);
