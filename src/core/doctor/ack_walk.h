/* Which packets after the SYN get through another program's base chain, for a Service with direct routing or a tunnel.
 *
 * Some conditions of rules are unknown, so the answer is for one *ordinary client*. It meets none of them, except those that its
 * new packets need to get through. If there is a choice among such rules, invalid packets get the best one. */
#pragma once
#include "core/doctor/firewall_eval.h"

struct passage {
	bool if_new; /* below any rate limit */
	bool if_invalid;
};
/* Ignores state and outsider. Adds the rules that it looks at to *steps. Beyond ACK_STEPS_MAX, all packets pass. */
struct passage ack_walk(const struct client_ack *ack, size_t base, size_t *steps);
#define ACK_STEPS_MAX 4000000u

bool foreign_limits_acks(const struct foreign_rule *rule); /* by their rate, or because they are no SYN */
