/* `sluice run` with --serve=if-given or if-alone: gives facts to the machine, and runs the daemon while that says so. */
#pragma once
#include "options/config.h"

/* As daemon_run(). */
MUST_CHECK int supervisor_run(const struct config *config, struct err *err);
