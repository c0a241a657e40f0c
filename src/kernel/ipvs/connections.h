/* Reads the connections of IPVS in slices, so that the event loop can run in between. */
#pragma once
#include "core/drain/flow.h"
#include "kernel/ipvs/proc.h"

/* Calls each() for the next slice, and opens the table if it is closed; each NULL closes it. proto: only those; 0: all.
 * Returns the number of rows of any protocol, 0 at the end, or a negative errno. */
int ipvs_connections_read(struct ipvs_table *table, uint8_t proto, connection_fn *each, void *ctx);
