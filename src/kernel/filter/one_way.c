/* Direct routing and tunnels on a director, which sees only the client's half of a connection.
 *
 * Without the sysctl vs/conntrack, IPVS discards the conntrack entry of each packet. So each packet
 * is "new" to a firewall, and no nat rule sees it after IPVS. Directors' firewalls rely on that, but
 * sluice needs the sysctl for NAT, and it applies to all virtual servers.
 *
 * An entry that begins with a SYN waits for the server's reply, and calls the client's packets
 * invalid until then. One that begins with an ACK accepts any packet, as "new" (tcp_new() in
 * nf_conntrack_proto_tcp.c). So conntrack is shown a SYN as a plain ACK. The same goes for a FIN,
 * which is invalid without an entry, as after a pause or a fail-over. If a firewall dropped it, the
 * connection would hold a drain for 15 minutes. IPVS deletes the entry along with its own.
 *
 * A reserved bit of TCP's header remembers the true flags. CHAIN_SWAP runs right before and right
 * after conntrack. It is its own inverse, so each packet ends as it came, even one that had such a
 * bit. Packets that the node only forwards, as a standby does, are left alone.
 *
 * Some firewalls drop or limit new packets, and accept invalid ones. For those, conntrack sees the
 * true flags (kernel_traffic.shows_flags, core/doctor/flags_choice.h). It also does with
 * nf_conntrack_tcp_loose=0, where no entry can begin with an ACK.
 *
 * CHAIN_KEEP_SOURCE (rules.c) keeps other programs' nat rules from the packets that IPVS sends on:
 * the server replies to their source.
 *
 * A conntrack zone for SYNs would need two entries for a connection, would not help a late FIN, and
 * would delay each client that reuses its port after a reset. Packets without tracking do not pass
 * a rule like "ct state new accept". */
#include "kernel/filter/rules.h"

#define WAS_SYN 0x0800 /* reserved bits */
#define WAS_FIN 0x0400

#define RESERVED(bits) BYTE(TCP_FLAGS - 1, TCP_RESERVED >> 8, (bits) >> 8, (bits) >> 8)
#define HAS(flags, reserved) TCP, FLAGS(TCP_SYN_RST_ACK | TCP_FIN, flags), RESERVED(reserved), TO_LOCAL
#define SWAP_SYN NUMBER(STEP_FLIP_FLAGS, WAS_SYN | TCP_SYN | TCP_ACK)
#define SWAP_FIN NUMBER(STEP_FLIP_FLAGS, WAS_FIN | TCP_FIN)

const struct filter_rule filter_one_way[] = {
	{ CHAIN_SWAP, "FIN to ACK", { HAS(TCP_FIN | TCP_ACK, 0), SWAP_FIN, ACCEPT }, 0 },
	{ CHAIN_SWAP, "and back", { HAS(TCP_ACK, WAS_FIN), SWAP_FIN, ACCEPT }, 0 },
	{ CHAIN_SWAP, "", { GOTO(CHAIN_SWAP_SYN) }, WHEN_TRACKED },

	{ CHAIN_SWAP_SYN, "SYN to ACK", { HAS(TCP_SYN, 0), SWAP_SYN, ACCEPT }, WHEN_TRACKED },
	{ CHAIN_SWAP_SYN, "and back", { HAS(TCP_ACK, WAS_SYN), SWAP_SYN, ACCEPT }, WHEN_TRACKED },

	/* conntrack has to see a reset, and delete the entry: IPVS drops the first SYN of a client that
	 * reuses the ports of a closed connection which still has one (ip_vs_conn_uses_old_conntrack()).
	 * A reset without an entry passes most firewalls if it is untracked instead of invalid. The entry is missing
	 * after five minutes of silence, and for a connection from before the start. */
	{ CHAIN_SWAP_BACK, "", { FLAGS_WORD(TCP_RST, TCP_RST), TO_LOCAL, STEP(STEP_NOTRACK) }, 0 },
	{ CHAIN_SWAP_BACK, "", { GOTO(CHAIN_SWAP) }, 0 },
	{ 0 },
};
