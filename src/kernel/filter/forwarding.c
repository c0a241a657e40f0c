/* What a director with NAT forwards besides its servers' replies. core/wanted/sides.h says where clients and servers are.
 *
 * Replies need the sysctl ip_forward, which makes the machine a router. If only sluice has set it, CHAIN_CLOSED drops new flows
 * from the clients' side. Without tracking, no rule can tell a datagram from a reply, or see what another program has
 * translated. So only TCP connections to the servers' networks are dropped then.
 *
 * A UDP server may send to a client before the client has sent to that port, as with RTP. IPVS does not know that flow, but
 * conntrack gets an entry for it. The client's flow then needs the same addresses and ports for its replies, so the kernel drops
 * it, or gives it another port. No rule can delete an entry. So CHAIN_FORWARD remembers such flows, and CHAIN_CLASH holds the
 * client's first datagram until sluice has deleted the server's entry (kernel/conntrack/clashes.h). From then on it is a flow of
 * IPVS like any other. An SNAT rule for the server's flow would hide the call from IPVS, and so from drains and a standby. */
#include "kernel/filter/rules.h"

#include "core/model/policy.h"

#define CT_UNKNOWN (NF_CT_STATE_BIT(IP_CT_NEW) | NF_CT_STATE_INVALID_BIT)

const struct filter_rule filter_forwarding[] = {
	{ CHAIN_FORWARD, "", { CT(CT_UNKNOWN), V4, JUMP(CHAIN_CLOSED) }, WHEN_CLOSED },
	{ CHAIN_FORWARD, "", { NEW_TCP, STEP(STEP_TO_SERVERS), JUMP(CHAIN_CLOSED) }, WHEN_CLOSED_UNTRACKED },
	{ CHAIN_FORWARD, "queries would fill the set", { UDP, NUMBER(STEP_TO_PORT, DNS_PORT), ACCEPT }, WHEN_CLASHES },
	{ CHAIN_FORWARD, "", { UDP, ORIGINAL, BOTH, NUMBER(STEP_REMEMBER, SET_BEGUN) }, WHEN_CLASHES },

	{ CHAIN_CLOSED, "translated by another program", { STATUS(IPS_DST_NAT, IPS_DST_NAT), RETURN }, 0 },
	{ CHAIN_CLOSED, "untracked, as after a failover", { TCP, FLAGS(TCP_ACK, TCP_ACK), RETURN }, 0 },
	{ CHAIN_CLOSED, "new, from the clients' side", { V4, STEP(STEP_FROM_CLIENTS), DROP }, 0 },

	/* This is the last nat chain. So it sees no flow that any program has masqueraded, which would clash with nothing.
	 * A queued datagram skips the choice of another port. If the daemon does not run, conntrack therefore drops it. */
	{ CHAIN_CLASH, "routed, so not for a Service", { UDP, BOTH, SENT_TO(SET_BEGUN), ACCEPT }, 0 },
	{ CHAIN_CLASH, "the server has sent first", { UDP, FIRST, BOTH, SERVED_BY(SET_BEGUN), STEP(STEP_QUEUE) }, 0 },
	{ 0 },
};
