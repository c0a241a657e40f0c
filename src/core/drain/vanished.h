/* Finds connections of which an end has vanished. The other end repeats its segment, and then gives up without a
 * FIN or a reset. conntrack forgets such a connection five minutes later. IPVS would count it for a day, so it
 * has to be ended while conntrack still shows it. Pure. */
#pragma once
#include "core/drain/flow.h"

enum vanished_step {
	VANISHED_NOT,
	VANISHED_PROMPT, /* if its client is there, its ACK renews the connection, or gets the server's reset */
	VANISHED_END,    /* end its entry in IPVS */
};
enum vanished_step vanished_judge(const struct flow *flow);

/* The time from the end of one sweep of conntrack's table to the next. cost_us: the CPU time of the last. */
int64_t vanished_period_ms(int64_t cost_us);
