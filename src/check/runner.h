/* Runs the scripts of health checks for the daemon and for commands, in a process of its own. Needs root. */
#pragma once
#include "base/err.h"

MUST_CHECK int runner_listen(struct err *err);              /* returns the socket */
MUST_CHECK int runner_serve(int listener, struct err *err); /* returns only if it cannot begin */
