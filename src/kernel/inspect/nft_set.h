/* The set or map of nf_tables in which another program's rule looks up a conntrack state, a port, a protocol or a device.
 * Private to the readers of foreign rules. */
#pragma once
#include "kernel/inspect/nft_rule.h"

/* ask: the request for the elements of rule->set. Calls add() with rules without a set that together do the
 * same; after a failure with none. */
MUST_CHECK int foreign_set_read(struct nl_sock *nl, struct nl_batch *ask, const struct rule_reading *rule,
				void (*add)(struct foreign *foreign, struct rule_reading *rule), struct foreign *foreign, struct err *err);
