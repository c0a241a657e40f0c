/* Does a count of zero prove that a server has no connection through this virtual server? Waits, rolls and tables ask here.
 * Pure. */
#pragma once
#include "core/plan/observed.h"

/* w: NULL if no Service wants it. Returns one of:
 *   HOLD_NONE     it does
 *   HOLD_SYNCED   only if a lookup finds no synced connection either (core/drain/synced.h)
 *   HOLD_STANDBY  no: the active director may use the server
 *   HOLD_FOREIGN  no: another program sets its weights */
enum drain_hold zero_count_doubt(const struct seen_vs *vs, const struct wanted_vs *w);
bool zero_count_misses_synced(const struct vs_key *key);
