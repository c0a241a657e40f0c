/* The chains of the filter's table: where each is attached, and when it exists. Knows no rules. */
#include "kernel/filter/rules.h"

/* Each packet costs time in each filter chain with a hook. The kernel asks nat chains only about
 * the first packet of a connection. */
const struct filter_chain filter_chains[] = {
	{ CHAIN_GUARD, NULL, 0, 0, 0 },
	{ CHAIN_GUARD_OUT, NULL, 0, 0, 0 },
	{ CHAIN_CLUSTER, NULL, 0, 0, 0 },
	{ CHAIN_RANGES, NULL, 0, 0, 0 },
	{ CHAIN_LEFT, NULL, 0, 0, 0 },
	{ CHAIN_POD, NULL, 0, 0, 0 },
	{ CHAIN_MARK, NULL, 0, 0, 0 },
	{ CHAIN_MASQUERADE, NULL, 0, 0, 0 },
	{ CHAIN_KEEP, NULL, 0, 0, 0 },
	{ CHAIN_RESETS, NULL, 0, 0, WHEN_TRACKED },
	{ CHAIN_REPLIES, NULL, 0, 0, WHEN_TRACKED },
	{ CHAIN_RESTORE, NULL, 0, 0, WHEN_TRACKED },
	{ CHAIN_FTP, NULL, 0, 0, WHEN_FTP },
	{ CHAIN_HOOKS, NULL, 0, 0, WHEN_HOOKS },
	{ CHAIN_INPUT, "filter", NF_INET_LOCAL_IN, PRIORITY_INPUT, 0 },
	{ CHAIN_BEHIND, "filter", NF_INET_LOCAL_IN, PRIORITY_BEHIND, 0 },
	{ CHAIN_OUTPUT, "filter", NF_INET_LOCAL_OUT, PRIORITY_OUTPUT, WHEN_RANGES },
	{ CHAIN_PRE, "nat", NF_INET_PRE_ROUTING, PRIORITY_KEEP, 0 },
	{ CHAIN_OUT, "nat", NF_INET_LOCAL_OUT, PRIORITY_KEEP, 0 }, /* before IPVS */
	{ CHAIN_POST, "nat", NF_INET_POST_ROUTING, PRIORITY_SRCNAT, 0 },
	{ CHAIN_LEAVING, "filter", NF_INET_POST_ROUTING, PRIORITY_BEHIND, WHEN_TRACKED },
	{ CHAIN_SAMPLES, NULL, 0, 0, WHEN_SECOND_TRY },
	{ CHAIN_UNANSWERED, NULL, 0, 0, WHEN_SECOND_TRY },
	{ CHAIN_REFUSALS, NULL, 0, 0, WHEN_SECOND_TRY },
	{ CHAIN_SERVED, NULL, 0, 0, WHEN_SECOND_TRY },
	{ CHAIN_HOLD, NULL, 0, 0, WHEN_SECOND_TRY },
	{ CHAIN_STEER_PRE, "filter", NF_INET_PRE_ROUTING, PRIORITY_STEER, WHEN_STEERED },
	{ CHAIN_HIDE_OUT, "filter", NF_INET_LOCAL_OUT, PRIORITY_HIDE, WHEN_STEERED },
	{ CHAIN_STEER_OUT, "filter", NF_INET_LOCAL_OUT, PRIORITY_STEER_OUT, WHEN_STEERED },
	{ CHAIN_REROUTE, "route", NF_INET_LOCAL_OUT, PRIORITY_REROUTE, WHEN_STEERED },
	{ CHAIN_STEER, NULL, 0, 0, WHEN_STEERED },
	{ CHAIN_STEER_NEW, NULL, 0, 0, WHEN_STEERED },
	{ CHAIN_ANCHOR, NULL, 0, 0, WHEN_STEERED },
	{ CHAIN_STRAYS, NULL, 0, 0, WHEN_STEERED },
	{ CHAIN_HIDE, NULL, 0, 0, WHEN_STEERED },
	{ CHAIN_STEER_AGAIN, NULL, 0, 0, WHEN_STEERED },
};
const size_t filter_n_chains = ARRAY_SIZE(filter_chains);
_Static_assert(ARRAY_SIZE(filter_chains) <= FILTER_CHAINS_MAX, "too many chains");
