/* What one rule of another program does, as far as it can stop a packet or let it pass. Private to the
 * readers of foreign rules. */
#pragma once
#include "kernel/inspect/rule.h"
#include "kernel/netlink.h"

/* list: NFTA_RULE_EXPRESSIONS. Leaves handle, chain and to of the rule to the caller. */
MUST_CHECK int foreign_rule_read(const struct nlattr *list, const char *table, struct rule_reading *ret);
/* data: a nest with NFTA_DATA_VERDICT. Writes verdict and to. */
MUST_CHECK int foreign_verdict_read(const struct nlattr *data, struct rule_reading *ret);
