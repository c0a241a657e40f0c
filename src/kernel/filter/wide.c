/* Firewall marks with an address, and virtual servers for all ports. The guard knows only single ports, so these chains let their
 * packets pass before it. All others come back, and go on to the guard.
 *
 * CHAIN_MARKING gives a packet the mark of its port. It runs at the hooks of IPVS, so a site's rules at prerouting cannot
 * undo it. With direct routing it also runs beside conntrack, where one_way.c has to recognise SYN, FIN and RST. It replaces
 * the whole mark, because IPVS compares all of it. TCP connections that conntrack knows need none: IPVS finds them in its table.
 *
 * SET_WIDE_IPS leads here, so a packet to another address pays one look-up. */
#include "kernel/filter/rules.h"

#define NOT_SERVED TO_NO_OTHER, NOT_IN(SET_DIRECT)

const struct filter_rule filter_wide[] = {
	/* The node's own connections from that address may have their source port in a range. IPVS takes a SYN-ACK for a SYN. */
	{ CHAIN_MARKING, "replies to the node", { TCP, FLAGS(TCP_SYN | TCP_ACK, TCP_SYN | TCP_ACK), RETURN }, 0 },
	{ CHAIN_MARKING, "replies to the node", { UDP, REPLY, RETURN }, 0 },
	/* A served key gets no mark. So OP_SERVE and OP_UNSERVE move new clients between it and a mark, and none is refused. */
	{ CHAIN_MARKING, "single ports", { BOTH, NOT_SERVED, MARK_BY(SET_MARKED_PORTS), RETURN }, 0 },
	{ CHAIN_MARKING, "blocks of ports", { BOTH, NOT_SERVED, MARK_BY(SET_MARKED_BLOCKS) }, 0 },

	/* From other machines. A served key goes on to the guard, which decides whether it is masqueraded. */
	{ CHAIN_WIDE,
	  "a port with direct routing",
	  { BOTH, IN(SET_DIRECT), RETURN },
	  WHEN_ONE_WAY }, /* all its packets come here */
	{ CHAIN_WIDE, "a port with NAT", { BOTH, IN(SET_CLUSTER), RETURN }, 0 },
	{ CHAIN_WIDE, "", { JUMP(CHAIN_MARKING) }, 0 },
	{ CHAIN_WIDE, "served", { BOTH, WIDE_IN(SET_WIDE), TO_NO_OTHER, ACCEPT }, 0 },
	{ CHAIN_WIDE, "answered directly", { BOTH, WIDE_IN(SET_WIDE_DIRECT), TO_NO_OTHER, ACCEPT }, 0 },
	{ CHAIN_WIDE, "ping", { BOTH, ICMP, ECHO_REQUEST, ACCEPT }, 0 },

	/* From the node itself. At prerouting's nat hook, a mark would replace one that the site's reverse-path filter needs. */
	{ CHAIN_WIDE_OUT, "", { JUMP(CHAIN_MARKING) }, 0 },
	{ CHAIN_WIDE_OUT, "served", { BOTH, WIDE_IN(SET_WIDE), TO_NO_OTHER, KEEP }, 0 },
	{ CHAIN_WIDE_OUT, "answered directly", { BOTH, WIDE_IN(SET_WIDE_DIRECT), TO_NO_OTHER, KEEP }, 0 },
	{ 0 },
};
