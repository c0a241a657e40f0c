/* The request for a dump of conntrack, with a filter for all that the wanted entries have in common. Skipping an entry costs
 * the kernel far less than sending it, and with direct routing even the unanswered entries are many.
 *
 * The reader must check each row again: Linux filters by tuple only since 5.8, and by status since 5.15. It never compares
 * the ports of SCTP. Private to this folder. */
#pragma once
#include "core/model/types.h"
#include "kernel/netlink.h"

enum dump_status { DUMP_ANY, DUMP_UNANSWERED, DUMP_MASQUERADED };

/* {0}: no key yet, which selects all entries. */
struct dump_filter {
	size_t n_keys;
	struct vs_key vs; /* the first key */
	struct rs_key rs;
	uint32_t orig, reply; /* the parts of vs and rs that all keys share */
	uint8_t family;       /* AF_UNSPEC: both */
};

/* Widens the filter to the entries for vs whose replies come from rs. rs NULL: from anywhere. */
void dump_filter_add(struct dump_filter *filter, const struct vs_key *vs, const struct rs_key *rs);
void dump_put(struct nl_batch *batch, const struct dump_filter *filter, enum dump_status status);
