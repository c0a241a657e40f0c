/* How long a TCP connection has been idle, and when IPVS will forget it. Only conntrack shows single
 * connections, with timeouts of its own: each packet resets the timeout of its entry, to a value that depends
 * on the state. */
#pragma once
#include "core/drain/flow.h"

#define IDLE_TIMES_DIR "/proc/sys/net/netfilter"

struct ipvs_timeouts;

struct idle_times {
	uint32_t given_s[FLOW_STATES];  /* timeouts of conntrack; 0: unknown */
	uint32_t unacked_s, repeated_s; /* upper limits for them: while data is not acknowledged; after the same packet was sent several times, or a window of 0 */
	uint32_t ipvs_s, ipvs_fin_s;    /* timeouts of IPVS: of an open connection, and of one that its server has closed */
};

/* Reads DIR/nf_conntrack_tcp_timeout_…; the kernel's default for a missing file. */
void idle_times_read(const char *dir, const struct ipvs_timeouts *ipvs, struct idle_times *ret);
/* Turns left_s of conntrack into left_s of IPVS. Sets idle_s and stalled too. */
void idle_time(const struct idle_times *clocks, struct flow *flow);
