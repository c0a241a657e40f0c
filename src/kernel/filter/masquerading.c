/* Masquerading. A backend's replies must come back through this node, because only its IPVS can
 * translate them. Where they might take another route, the request gets the node's address as its
 * source.
 *
 * This takes two steps. Before IPVS, while the packet still shows its Service, the guard
 * (guarding.c) sets one bit in its mark, or leaves that to CHAIN_CLUSTER and CHAIN_MARK. After
 * IPVS, CHAIN_POST (rules.c) finds the bit and sends the packet to CHAIN_MASQUERADE. It does the
 * same if IPVS has given a pod its own connection. conntrack translates all later packets.
 *
 * On a director, a server replies past it to a *neighbour*: a client in the server's own network. Only after IPVS is the server
 * known, so CHAIN_NEIGHBOUR needs no bit. */
#include "kernel/filter/rules.h"

/* nft loads a saved rule with ports of conntrack only if it names a protocol. */
#define CALLS(protocol, set) L4PROTO(protocol), BOTH, SENT_TO(set)
/* The addresses of a firewall mark are unknown. So: a server gets a packet that was not sent to it, and no nat rule did that. */
#define BALANCED_TO(set) BOTH, IN(set), NUMBER(STEP_NOT_SENT_TO, set), STATUS(IPS_DST_NAT, 0)

const struct filter_rule filter_masquerading[] = {
	{ CHAIN_CLUSTER, "pods keep their address", { FROM_POD, ACCEPT }, WHEN_MASQUERADE_SOME },
	{ CHAIN_CLUSTER, "others are masqueraded", { BOTH, GOTO(CHAIN_MARK) }, WHEN_PODS_KNOWN },
	{ CHAIN_CLUSTER, "", { ACCEPT }, 0 },

	/* Other programs keep their own data in the mark, so only one bit changes, and only where a nat
	 * chain clears it again. */
	{ CHAIN_MARK, "", { FIRST, MASQ_SET }, 0 },
	{ CHAIN_MARK, "", { ACCEPT }, 0 },

	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_TCP, SET_KEEPS_CLIENTS), ACCEPT }, WHEN_KEEPS_CLIENTS },
	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_UDP, SET_KEEPS_CLIENTS), ACCEPT }, WHEN_KEEPS_CLIENTS },
	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_SCTP, SET_KEEPS_CLIENTS), ACCEPT }, WHEN_KEEPS_CLIENTS },
	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_TCP, SET_CLUSTER), GOTO(CHAIN_MASQUERADE) }, 0 },
	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_UDP, SET_CLUSTER), GOTO(CHAIN_MASQUERADE) }, 0 },
	{ CHAIN_NEIGHBOUR, "", { CALLS(IPPROTO_SCTP, SET_CLUSTER), GOTO(CHAIN_MASQUERADE) }, 0 },
	{ CHAIN_NEIGHBOUR, "", { BALANCED_TO(SET_WIDE_NEIGHBOURS), GOTO(CHAIN_MASQUERADE) }, WHEN_WIDE_NEIGHBOURS },

	/* The source may become a node port: conntrack translates the replies back before IPVS sees them. */
	{ CHAIN_MASQUERADE, "", { STEP(STEP_MASQUERADE) }, 0 },
	{ 0 },
};
