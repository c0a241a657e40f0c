/* Reports options that have changed in their file, but that a reload does not apply. */
#pragma once
#include "options/config_watch.h"

struct reconcile;

/* Call it at each reload. reconcile: NULL while the daemon only watches; then it only logs. */
void edited_options_report(const struct config_watch *watch, struct reconcile *reconcile);
