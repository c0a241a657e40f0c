/* Gives up the privileges that the daemon does not need. */
#pragma once
#include "options/config.h"

/* For good, and only for this thread: call it before there are others. It never adds a capability. */
MUST_CHECK int capabilities_drop(const struct config *config, struct err *err);
