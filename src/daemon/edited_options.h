/* Reports options that have changed in their file, but that a reload does not apply. */
#pragma once
#include "options/config_watch.h"

struct reconcile;

/* Reads both files again, for a reload. reconcile: NULL while the daemon only watches; then it only logs. */
void edited_options_report(struct config_watch *watch, struct reconcile *reconcile);
