/* The chains and rules of the filter's table. Any change here changes the digest, so a new version rewrites the table of an old
 * one. */
#include "kernel/filter/rules.h"

#include "kernel/wire.h"

/* Each packet costs time in each filter chain with a hook. The kernel asks nat chains only about the first
 * packet of a connection. */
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
	/* Each comes before the chains that it leads to, because they are deleted in this order. */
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

#define WIRE_ACK_BYTE(i) (WIRE_ACK >> (24 - 8 * (i)) & 0xff)
#define SEQ_BYTE(i) BYTE(4 + (i), 0xff, WIRE_ACK_BYTE(i), WIRE_ACK_BYTE(i))
#define FTP(set) L4PROTO(IPPROTO_TCP), FTP_IN(set)
#define UNANSWERED STATUS(IPS_SEEN_REPLY, 0)
#define REPEATED_SYN STATUS(IPS_CONFIRMED | IPS_SEEN_REPLY, IPS_CONFIRMED), NEW_TCP
/* conntrack deletes an entry if its first answer is a reset. Only a reset in answer to a SYN has the flag ACK. */
#define REFUSAL STEP(STEP_DYING), L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_RST_ACK, TCP_RST_ACK, TCP_RST_ACK)
#define UNREACHABLE(icmp, type) UNANSWERED, NUMBER(STEP_TRACKS, IPPROTO_TCP), icmp, BYTE(0, 0xff, type, type)
#define CLOSED(icmp, type, code) icmp, NUMBER(STEP_TRACKS, IPPROTO_UDP), BYTE(0, 0xff, type, type), BYTE(1, 0xff, code, code)
#define SYN_ACK L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN_RST_ACK, TCP_SYN_ACK, TCP_SYN_ACK)
#define ACK_ENDS_IN_0 L4PROTO(IPPROTO_TCP), BYTE(10, 0xff, 0, 0), BYTE(11, 0xff, 0, 0)
/* Reports in a second: of one backend, so that a blocked client cannot crowd out others, and of all. */
#define REPORT_TCP(sign, set) REPORT(sign, set, 2, 200)
#define REPORT_ANSWER(sign, set) REPORT(sign, set, 1000 / REPORT_SERVED_MS, 200)
#define REPORT_SERVED(set) REPORT_ANSWER(SIGN_SERVED, set)
/* A node that uses more backends than these rates allow samples each of them less often. */
#define SAMPLE_TCP(nfproto, set) L4PROTO(IPPROTO_TCP), SENT_TO(set), SAMPLE(nfproto, SAMPLE_TCP_MS, 50)
#define SAMPLE_UDP(nfproto, set) L4PROTO(IPPROTO_UDP), SENT_TO(set), SAMPLE(nfproto, SAMPLE_UDP_MS, 20)
#define RESTORE(nfproto, protocol) \
	NUMBER(STEP_NFPROTO, nfproto), L4PROTO(protocol), NUMBER(STEP_RESTORE_ADDRESS, nfproto), NUMBER(STEP_RESTORE_PORT, protocol), RETURN
#define NO_SYN L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN, 0, 0)
#define NEW_SCTP L4PROTO(IPPROTO_SCTP), BYTE(SCTP_CHUNK, 0xff, SCTP_INIT, SCTP_INIT)
/* The connection's server is the steered key itself: IPVS has not given it a backend. */
#define UNTRANSLATED(set) SERVED_BY(set)
/* Two rules, and six. nft loads a saved rule with ports of conntrack only if it names a protocol. */
#define IN_BOTH_FAMILIES(chain, protocol4, protocol6, test, then)                    \
	{ chain, "", { L4PROTO(protocol4), V4, test(SET_STEERED4), GOTO(then) }, 0 }, \
	{ chain, "", { L4PROTO(protocol6), V6, test(SET_STEERED6), GOTO(then) }, 0 }
#define EACH_PROTOCOL(chain, test, then)                                \
	IN_BOTH_FAMILIES(chain, IPPROTO_TCP, IPPROTO_TCP, test, then), \
	IN_BOTH_FAMILIES(chain, IPPROTO_UDP, IPPROTO_UDP, test, then), \
	IN_BOTH_FAMILIES(chain, IPPROTO_SCTP, IPPROTO_SCTP, test, then)
#define FOR_ERRORS(chain, test, then) IN_BOTH_FAMILIES(chain, IPPROTO_ICMP, IPPROTO_ICMPV6, test, then)

/* Fragments need no rule: this table makes the kernel use conntrack, which reassembles packets before the
 * input hook. */
const struct filter_rule filter_rules[] = {
	/* Steering. IPVS gets other machines' packets only at the input hook, so those for a steered key go to the anchor until
	 * they are routed. Only conntrack remembers their destination meanwhile. */
	{ CHAIN_STEER_PRE, "", { REPLY, ACCEPT }, 0 },
	{ CHAIN_STEER_PRE, "", { V4, IN(SET_STEERED4), GOTO(CHAIN_STEER) }, 0 },
	{ CHAIN_STEER_PRE, "", { V6, IN(SET_STEERED6), GOTO(CHAIN_STEER) }, 0 },
	FOR_ERRORS(CHAIN_STEER_PRE, SENT_TO, CHAIN_STEER),
	{ CHAIN_STEER, "the owner would reset it", { CT(NF_CT_STATE_INVALID_BIT), DROP }, 0 },
	EACH_PROTOCOL(CHAIN_STEER, UNTRANSLATED, CHAIN_STEER_NEW),
	FOR_ERRORS(CHAIN_STEER, UNTRANSLATED, CHAIN_STEER_NEW),
	{ CHAIN_STEER, "tracked, and no nat rule took it", { STATUS(IPS_DST_NAT, 0), GOTO(CHAIN_ANCHOR) }, 0 },
	/* Connections that the address's owner has got stay with it, and it gets the new ones once the key is unwanted. */
	{ CHAIN_STEER_NEW, "lost by conntrack, or a stray", { NO_SYN, STATUS(IPS_ASSURED, 0), GOTO(CHAIN_ANCHOR) }, 0 },
	{ CHAIN_STEER_NEW, "the owner's", { STATUS(IPS_CONFIRMED, IPS_CONFIRMED), ACCEPT }, 0 },
	{ CHAIN_STEER_NEW, "the owner's", { V4, NOT_IN(SET_NODE_PORT4), ACCEPT }, 0 },
	{ CHAIN_STEER_NEW, "the owner's", { V6, NOT_IN(SET_NODE_PORT6), ACCEPT }, 0 },
	/* After routing, Linux would send ICMP from the packet's destination, which IPv4 can only do if that is local. */
	{ CHAIN_STEER_NEW, "", { V4, IN(SET_FIREWALL4), JUMP(CHAIN_RANGES) }, WHEN_RANGES },
	{ CHAIN_STEER_NEW, "", { V4, IN(SET_EXTERNAL4), GOTO(CHAIN_ANCHOR) }, 0 },
	{ CHAIN_STEER_NEW, "", { V4, IN(SET_LOCAL4), GOTO(CHAIN_ANCHOR) }, 0 },
	{ CHAIN_STEER_NEW, "", { V4, IN(SET_NO_LOCAL4), GOTO(CHAIN_ANCHOR) }, 0 },
	{ CHAIN_STEER_NEW, "new, not served", { V4, NEW_SCTP, REJECT_PROTOCOL }, WHEN_5_10 },
	{ CHAIN_STEER_NEW, "not served", { V4, L4PROTO(IPPROTO_UDP), REJECT }, WHEN_5_10 },
	{ CHAIN_STEER_NEW, "", { GOTO(CHAIN_ANCHOR) }, 0 },
	/* Nor can IPVS say that a packet is too large for its route. It must fragment it, so "don't fragment" is hidden from it. */
	{ CHAIN_ANCHOR, "", { V6, TO_ANCHOR(NFPROTO_IPV6, DESTINATION), ACCEPT }, 0 },
	{ CHAIN_ANCHOR, "", { V4, TO_ANCHOR(NFPROTO_IPV4, DESTINATION), ICMP4, ACCEPT }, 0 },
	{ CHAIN_ANCHOR, "hide don't fragment", { V4, NUMBER(STEP_SWAP_FLAGS, IP_DF) }, 0 },
	{ CHAIN_INPUT, "steered", { FROM_ANCHOR(NFPROTO_IPV4, DESTINATION) }, WHEN_STEERED },
	{ CHAIN_INPUT, "steered", { FROM_ANCHOR(NFPROTO_IPV6, DESTINATION) }, WHEN_STEERED },
	/* No port of the node may get what IPVS leaves, and its TCP could not reset it. */
	{ CHAIN_BEHIND, "", { V4, IN(SET_STEERED4), JUMP(CHAIN_STRAYS) }, WHEN_STEERED },
	{ CHAIN_BEHIND, "", { V6, IN(SET_STEERED6), JUMP(CHAIN_STRAYS) }, WHEN_STEERED },
	{ CHAIN_STRAYS, "", { L4PROTO(IPPROTO_TCP), RESET }, 0 },
	{ CHAIN_STRAYS, "", { REJECT }, 0 },

	/* IPVS takes the node's own packets at the output hook, wherever they go. It must not see those for the owner. */
	{ CHAIN_HIDE_OUT, "", { V4, IN(SET_STEERED4), NOT_IN(SET_NODE_PORT4), GOTO(CHAIN_HIDE) }, 0 },
	{ CHAIN_HIDE_OUT, "", { V6, IN(SET_STEERED6), NOT_IN(SET_NODE_PORT6), GOTO(CHAIN_HIDE) }, 0 },
	{ CHAIN_HIDE, "", { NO_SYN, ACCEPT }, 0 },
	{ CHAIN_HIDE, "", { REPLY, ACCEPT }, 0 },
	EACH_PROTOCOL(CHAIN_HIDE, UNTRANSLATED, CHAIN_ANCHOR),
	/* For a backend at one of the node's addresses, IPVS keeps the packet's route, which leads to the owner. The kernel routes
	 * a packet again if a chain of the type route changes it, so that gets a source to correct. */
	EACH_PROTOCOL(CHAIN_STEER_OUT, SENT_TO, CHAIN_STEER_AGAIN),
	{ CHAIN_STEER_AGAIN, "", { REPLY, ACCEPT }, 0 },
	{ CHAIN_STEER_AGAIN, "restore don't fragment", { V4, NUMBER(STEP_SWAP_FLAGS, IP_RF), ACCEPT }, 0 },
	{ CHAIN_STEER_AGAIN, "a stray", { NO_SYN, V4, STATUS(IPS_ASSURED, 0), UNTRANSLATED(SET_STEERED4), RESET }, 0 },
	{ CHAIN_STEER_AGAIN, "a stray", { NO_SYN, V6, STATUS(IPS_ASSURED, 0), UNTRANSLATED(SET_STEERED6), RESET }, 0 },
	{ CHAIN_STEER_AGAIN, "", { V4, TO_ANCHOR(NFPROTO_IPV4, SOURCE) }, 0 },
	{ CHAIN_STEER_AGAIN, "", { V6, TO_ANCHOR(NFPROTO_IPV6, SOURCE) }, 0 },
	{ CHAIN_REROUTE, "", { FROM_ANCHOR(NFPROTO_IPV4, SOURCE) }, 0 },
	{ CHAIN_REROUTE, "", { FROM_ANCHOR(NFPROTO_IPV6, SOURCE) }, 0 },
	{ CHAIN_REROUTE, "was hidden", { FROM_ANCHOR(NFPROTO_IPV4, DESTINATION) }, 0 },
	{ CHAIN_REROUTE, "was hidden", { FROM_ANCHOR(NFPROTO_IPV6, DESTINATION) }, 0 },

	/* Clients outside the ranges must lose their open connections too if the ranges change. */
	{ CHAIN_INPUT, "", { V4, IN(SET_FIREWALL4), JUMP(CHAIN_RANGES) }, WHEN_RANGES },
	{ CHAIN_INPUT, "", { V6, IN(SET_FIREWALL6), JUMP(CHAIN_RANGES) }, WHEN_RANGES },
	/* Most packets end here. A SYN is no part of an open connection, even if conntrack says so. */
	{ CHAIN_INPUT, "open connections", { L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN | TCP_RST, 0, 0), CT(CT_KNOWN), ACCEPT }, 0 },
	{ CHAIN_INPUT, "open connections", { NO_SYN, ACCEPT }, WHEN_UNTRACKED },
	{ CHAIN_INPUT, "open flows", { L4PROTO(IPPROTO_UDP), CT(CT_KNOWN), ACCEPT }, 0 },
	/* IPVS believes any reset, whatever its sequence number. */
	{ CHAIN_INPUT, "", { L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN | TCP_RST, TCP_RST, TCP_RST), GOTO(CHAIN_RESETS) },
	  WHEN_TRACKED },
	{ CHAIN_RESETS, "answers a prompt", { SEQ_BYTE(0), SEQ_BYTE(1), SEQ_BYTE(2), SEQ_BYTE(3), DROP }, WHEN_TRACKED },
	{ CHAIN_INPUT, "", { V4, IN(SET_GUARDED4), GOTO(CHAIN_GUARD) }, 0 },
	{ CHAIN_INPUT, "", { V6, IN(SET_GUARDED6), GOTO(CHAIN_GUARD) }, 0 },
	{ CHAIN_INPUT, "service range", { TO_RANGE, GOTO(CHAIN_GUARD) }, 0 },
	{ CHAIN_INPUT, "", { V4, IN(SET_NODE_PORT4), GOTO(CHAIN_GUARD) }, 0 },
	{ CHAIN_INPUT, "", { V6, IN(SET_NODE_PORT6), GOTO(CHAIN_GUARD) }, 0 },
	{ CHAIN_INPUT, "data of FTP", { NEW_TCP, TO_HIGH_PORT, JUMP(CHAIN_FTP) }, WHEN_FTP },

	/* Clients' packets that IPVS sends on with their destination come here too. They passed the ranges at the input. */
	{ CHAIN_OUTPUT, "node not in the source ranges", { V4, IN(SET_FIREWALL4), NOT_IN(SET_SOURCE_NODE4), NOT_IN(SET_DIRECT4), DROP }, WHEN_RANGES },
	{ CHAIN_OUTPUT, "node not in the source ranges", { V6, IN(SET_FIREWALL6), NOT_IN(SET_SOURCE_NODE6), NOT_IN(SET_DIRECT6), DROP }, WHEN_RANGES },

	/* The node's own connections. Each rule that accepts one also keeps its destination, as below. */
	{ CHAIN_OUT, "", { V4, IN(SET_GUARDED4), GOTO(CHAIN_GUARD_OUT) }, 0 },
	{ CHAIN_OUT, "", { V6, IN(SET_GUARDED6), GOTO(CHAIN_GUARD_OUT) }, 0 },
	{ CHAIN_OUT, "service range", { TO_RANGE, GOTO(CHAIN_GUARD_OUT) }, 0 },
	{ CHAIN_OUT, "", { V4, IN(SET_NODE_PORT4), GOTO(CHAIN_GUARD_OUT) }, 0 },
	{ CHAIN_OUT, "", { V6, IN(SET_NODE_PORT6), GOTO(CHAIN_GUARD_OUT) }, 0 },
	/* The kubelet calls a pod's hook at the pod's address. No pod can reach sluice this way. */
	{ CHAIN_OUT, "hooks of pods", { L4PROTO(IPPROTO_TCP), STEP(STEP_TO_HOOK_PORT), GOTO(CHAIN_HOOKS) }, WHEN_HOOKS },
	{ CHAIN_HOOKS, "", { V4, IN(SET_HOOK4), STEP(STEP_REDIRECT) }, WHEN_HOOKS },
	{ CHAIN_HOOKS, "", { V6, IN(SET_HOOK6), STEP(STEP_REDIRECT) }, WHEN_HOOKS },
	/* Packets of the node itself to a service address have that address as their source too, so a pod
	 * could not answer them: masquerade all of them. */
	{ CHAIN_GUARD_OUT, "served", { V4, IN(SET_CLUSTER4), MASQ_SET, KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "served", { V6, IN(SET_CLUSTER6), MASQ_SET, KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_GUARD_OUT, "served", { V4, IN(SET_EXTERNAL4), MASQ_SET, KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "served", { V6, IN(SET_EXTERNAL6), MASQ_SET, KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_GUARD_OUT, "served", { V4, IN(SET_LOCAL4), MASQ_SET, KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "served", { V6, IN(SET_LOCAL6), MASQ_SET, KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_GUARD_OUT, "the node answers", { V4, IN(SET_HOST4), KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "the node answers", { V6, IN(SET_HOST6), KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_GUARD_OUT, "answered directly", { V4, IN(SET_DIRECT4), KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "answered directly", { V6, IN(SET_DIRECT6), KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_GUARD_OUT, "about to be served", { V4, NEW_TCP, IN(SET_NO_LOCAL4), DROP }, 0 },
	{ CHAIN_GUARD_OUT, "about to be served", { V6, NEW_TCP, IN(SET_NO_LOCAL6), DROP }, 0 },
	{ CHAIN_GUARD_OUT, "data of FTP", { V4, FTP(SET_FTP4), TO_HIGH_PORT, MASQ_SET, KEEP(NFPROTO_IPV4) }, WHEN_FTP },
	{ CHAIN_GUARD_OUT, "data of FTP", { V6, FTP(SET_FTP6), TO_HIGH_PORT, MASQ_SET, KEEP(NFPROTO_IPV6) }, WHEN_FTP },
	/* If IPVS refuses a connection, it sends ICMP while connect() holds the socket. TCP does not give up
	 * then and tries again after a second, but a reset ends the connection at once. Only TCP is refused
	 * here: a datagram would fail with EPERM instead of "connection refused", and the input hook refuses
	 * it anyway. */
	{ CHAIN_GUARD_OUT, "new, not served", { NEW_TCP, RESET }, 0 },
	{ CHAIN_GUARD_OUT, "", { V4, KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_GUARD_OUT, "", { V6, KEEP(NFPROTO_IPV6) }, 0 },

	{ CHAIN_GUARD, "served", { V4, IN(SET_CLUSTER4), GOTO(CHAIN_CLUSTER) }, 0 },
	{ CHAIN_GUARD, "served", { V6, IN(SET_CLUSTER6), GOTO(CHAIN_CLUSTER) }, 0 },
	{ CHAIN_GUARD, "served", { V4, IN(SET_EXTERNAL4), GOTO(CHAIN_MARK) }, 0 },
	{ CHAIN_GUARD, "served", { V6, IN(SET_EXTERNAL6), GOTO(CHAIN_MARK) }, 0 },
	{ CHAIN_GUARD, "", { FROM_POD, JUMP(CHAIN_POD) }, 0 },
	{ CHAIN_GUARD, "served", { V4, IN(SET_LOCAL4), NOT_IN(SET_NO_LOCAL4), ACCEPT }, 0 },
	{ CHAIN_GUARD, "served", { V6, IN(SET_LOCAL6), NOT_IN(SET_NO_LOCAL6), ACCEPT }, 0 },
	{ CHAIN_GUARD, "the node answers", { V4, IN(SET_HOST4), ACCEPT }, 0 },
	{ CHAIN_GUARD, "the node answers", { V6, IN(SET_HOST6), ACCEPT }, 0 },
	{ CHAIN_GUARD, "answered directly", { V4, IN(SET_DIRECT4), ACCEPT }, 0 },
	{ CHAIN_GUARD, "answered directly", { V6, IN(SET_DIRECT6), ACCEPT }, 0 },
	{ CHAIN_GUARD, "other nodes serve it", { V4, NEW_TCP, IN(SET_NO_LOCAL4), DROP }, 0 },
	{ CHAIN_GUARD, "other nodes serve it", { V6, NEW_TCP, IN(SET_NO_LOCAL6), DROP }, 0 },
	{ CHAIN_GUARD, "data of FTP", { NEW_TCP, TO_HIGH_PORT, JUMP(CHAIN_FTP) }, WHEN_FTP },
	/* Match TCP flags, not the conntrack state: refuse also a SYN that reuses the ports of an old
	 * connection, or IPVS would send it to that connection's draining server. All other packets pass: a
	 * live connection may have lost its conntrack entry and must not be cut, and the local stack resets
	 * strays. */
	{ CHAIN_GUARD, "new, not served", { NEW_TCP, RESET }, 0 },
	{ CHAIN_GUARD, "", { L4PROTO(IPPROTO_TCP), ACCEPT }, 0 },

	{ CHAIN_GUARD, "ping", { V4, ICMP4, IN(SET_PINGED4), BYTE(0, 0xff, 8, 8), ACCEPT }, 0 },
	{ CHAIN_GUARD, "ping", { V6, ICMP6, IN(SET_PINGED6), BYTE(0, 0xff, 128, 128), ACCEPT }, 0 },
	{ CHAIN_GUARD, "ping, not served", { V4, ICMP4, BYTE(0, 0xff, 8, 8), REJECT }, 0 },
	{ CHAIN_GUARD, "ping, not served", { V6, ICMP6, BYTE(0, 0xff, 128, 128), REJECT }, 0 },
	/* ICMP errors, such as those for path MTU, are for connections that IPVS handles. */
	{ CHAIN_GUARD, "unreachable, too big", { V4, ICMP4, BYTE(0, 0xff, 3, 3), ACCEPT }, 0 },
	{ CHAIN_GUARD, "time exceeded, bad header", { V4, ICMP4, BYTE(0, 0xff, 11, 12), ACCEPT }, 0 },
	{ CHAIN_GUARD, "errors, too big", { V6, ICMP6, BYTE(0, 0xff, 1, 4), ACCEPT }, 0 },
	{ CHAIN_GUARD, "neighbour discovery", { V6, ICMP6, BYTE(0, 0xff, 133, 137), ACCEPT }, 0 },

	/* As for TCP: refuse each INIT, even if it reuses the ports of an old association. INIT is always the
	 * only chunk of its packet. An SCTP client gives up at once on "protocol unreachable", which
	 * nf_tables cannot send for IPv6; after "port unreachable" it keeps trying. */
	{ CHAIN_GUARD, "new, not served", { V4, NEW_SCTP, REJECT_PROTOCOL }, 0 },
	{ CHAIN_GUARD, "new, not served", { NEW_SCTP, REJECT }, 0 },
	{ CHAIN_GUARD, "", { L4PROTO(IPPROTO_SCTP), ACCEPT }, WHEN_UNTRACKED },
	/* Do not refuse packets by the state "new": those that conntrack was told not to track never have it. */
	{ CHAIN_GUARD, "", { CT(CT_KNOWN), ACCEPT }, 0 },
	{ CHAIN_GUARD, "other nodes serve it", { V4, IN(SET_NO_LOCAL4), DROP }, 0 },
	{ CHAIN_GUARD, "other nodes serve it", { V6, IN(SET_NO_LOCAL6), DROP }, 0 },
	{ CHAIN_GUARD, "not served", { REJECT }, 0 },

	/* Packets that IPVS handles never get here. If a packet was accepted above and does, another process
	 * has just deleted its virtual server (IPVS sends no notifications). Refuse it, or a port of the node
	 * would answer. A nat chain could not do this: it never sees the node's own connections here. */
	{ CHAIN_BEHIND, "the node is the client", { STATUS(IPS_ASSURED, 0), JUMP(CHAIN_REFUSALS) }, WHEN_SECOND_TRY },
	{ CHAIN_BEHIND, "the node is the client", { REPLY, JUMP(CHAIN_REPLIES) }, 0 },
	{ CHAIN_BEHIND, "open connections", { NO_SYN, ACCEPT }, 0 },
	{ CHAIN_BEHIND, "", { V4, IN(SET_GUARDED4), GOTO(CHAIN_LEFT) }, 0 },
	{ CHAIN_BEHIND, "", { V6, IN(SET_GUARDED6), GOTO(CHAIN_LEFT) }, 0 },
	{ CHAIN_BEHIND, "service range", { TO_RANGE, GOTO(CHAIN_LEFT) }, 0 },
	{ CHAIN_LEFT, "the node answers", { V4, IN(SET_HOST4), ACCEPT }, 0 },
	{ CHAIN_LEFT, "the node answers", { V6, IN(SET_HOST6), ACCEPT }, 0 },
	/* IPVS leaves the packets that it routes to this node as one of the servers. */
	{ CHAIN_LEFT, "the node may be a server", { V4, IN(SET_DIRECT4), ACCEPT }, 0 },
	{ CHAIN_LEFT, "the node may be a server", { V6, IN(SET_DIRECT6), ACCEPT }, 0 },
	{ CHAIN_LEFT, "", { NEW_TCP, RESET }, 0 },
	{ CHAIN_LEFT, "", { NEW_SCTP, REJECT }, 0 },
	/* Answers to datagrams that the node itself sent to a service address: that address was their source too. */
	{ CHAIN_LEFT, "", { CT(CT_KNOWN), ACCEPT }, 0 },
	{ CHAIN_LEFT, "", { L4PROTO(IPPROTO_UDP), REJECT }, WHEN_TRACKED },

	{ CHAIN_CLUSTER, "pods keep their address", { FROM_POD, ACCEPT }, WHEN_MASQUERADE_SOME },
	{ CHAIN_CLUSTER, "others are masqueraded", { V4, GOTO(CHAIN_MARK) }, WHEN_PODS_KNOWN },
	{ CHAIN_CLUSTER, "others are masqueraded", { V6, GOTO(CHAIN_MARK) }, WHEN_PODS_KNOWN },
	{ CHAIN_CLUSTER, "", { ACCEPT }, 0 },

	{ CHAIN_RANGES, "allowed", { FROM_SOURCE, RETURN }, 0 },
	{ CHAIN_RANGES, "not in the source ranges", { DROP }, 0 },

	/* Other programs keep their own data in the mark, so only one bit changes, and only where a nat chain clears it again. */
	{ CHAIN_MARK, "", { FIRST, MASQ_SET }, 0 },
	{ CHAIN_MARK, "", { ACCEPT }, 0 },

	/* The policy Local is not meant for pods: they may use the backends of other nodes. */
	{ CHAIN_POD, "served", { V4, IN(SET_LOCAL4), GOTO(CHAIN_CLUSTER) }, 0 },
	{ CHAIN_POD, "served", { V6, IN(SET_LOCAL6), GOTO(CHAIN_CLUSTER) }, 0 },

	/* Passive FTP comes to any high port. Only IPVS knows which: without a helper of its own, conntrack does not call it related.
	 * If IPVS leaves the packet, it is refused behind it. The server wants it masqueraded like its session. */
	{ CHAIN_FTP, "another Service", { V4, IN(SET_NODE_PORT4), RETURN }, 0 },
	{ CHAIN_FTP, "another Service", { V6, IN(SET_NODE_PORT6), RETURN }, 0 },
	{ CHAIN_FTP, "", { V4, FTP(SET_FTP4), FTP_IN(SET_CLUSTER4), GOTO(CHAIN_CLUSTER) }, 0 },
	{ CHAIN_FTP, "", { V6, FTP(SET_FTP6), FTP_IN(SET_CLUSTER6), GOTO(CHAIN_CLUSTER) }, 0 },
	{ CHAIN_FTP, "", { V4, FTP(SET_FTP4), FTP_IN(SET_EXTERNAL4), GOTO(CHAIN_MARK) }, 0 },
	{ CHAIN_FTP, "", { V6, FTP(SET_FTP6), FTP_IN(SET_EXTERNAL6), GOTO(CHAIN_MARK) }, 0 },
	{ CHAIN_FTP, "", { V4, FTP(SET_FTP4), ACCEPT }, 0 },
	{ CHAIN_FTP, "", { V6, FTP(SET_FTP6), ACCEPT }, 0 },

	/* Keep the destination of all packets that the guard sees, served or not. Otherwise a host port could
	 * answer where the guard refuses. */
	{ CHAIN_PRE, "", { GOTO(CHAIN_KEEP) }, 0 },
	{ CHAIN_KEEP, "", { V4, IN(SET_GUARDED4), KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_KEEP, "", { V6, IN(SET_GUARDED6), KEEP(NFPROTO_IPV6) }, 0 },
	{ CHAIN_KEEP, "service range", { TO_RANGE, KEEP(0) }, 0 },
	{ CHAIN_KEEP, "", { V4, IN(SET_NODE_PORT4), KEEP(NFPROTO_IPV4) }, 0 },
	{ CHAIN_KEEP, "", { V6, IN(SET_NODE_PORT6), KEEP(NFPROTO_IPV6) }, 0 },

	/* Clear the bit: the packet may pass here again, inside another packet. */
	{ CHAIN_POST, "", { STEP(STEP_MASQ_IS_SET), STEP(STEP_MASQ_CLEAR), GOTO(CHAIN_MASQUERADE) }, 0 },
	{ CHAIN_POST, "a pod reaches itself", { V4, IN(SET_LOOP_BACK4), GOTO(CHAIN_MASQUERADE) }, 0 },
	{ CHAIN_POST, "a pod reaches itself", { V6, IN(SET_LOOP_BACK6), GOTO(CHAIN_MASQUERADE) }, 0 },
	/* The source may become a node port: conntrack translates the replies back before IPVS sees them. */
	{ CHAIN_MASQUERADE, "", { STEP(STEP_MASQUERADE) }, 0 },

	/* IPVS finds the connection of a reply by client and backend alone. If a client reaches one backend in two ways from one
	 * port, it gives all replies the source of the newest connection that it knows. conntrack can tell them apart, because it
	 * has given one of them another port on the way to the backend. No rule can compare the two sources, so each reply that
	 * IPVS may have translated gets that of conntrack. */
	{ CHAIN_LEAVING, "", { REPLY, JUMP(CHAIN_REPLIES) }, 0 },
	{ CHAIN_REPLIES, "", { V4, SOURCE_IN(SET_GUARDED4), GOTO(CHAIN_RESTORE) }, 0 },
	{ CHAIN_REPLIES, "", { V6, SOURCE_IN(SET_GUARDED6), GOTO(CHAIN_RESTORE) }, 0 },
	{ CHAIN_REPLIES, "service range", { FROM_RANGE, GOTO(CHAIN_RESTORE) }, 0 },
	{ CHAIN_REPLIES, "", { V4, SOURCE_IN(SET_NODE_PORT4), GOTO(CHAIN_RESTORE) }, 0 },
	{ CHAIN_REPLIES, "", { V6, SOURCE_IN(SET_NODE_PORT6), GOTO(CHAIN_RESTORE) }, 0 },
	{ CHAIN_RESTORE, "", { V4, L4PROTO(IPPROTO_TCP), HEAR(NFPROTO_IPV4, SAMPLE_TCP_MS) }, WHEN_SECOND_TRY },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV4, IPPROTO_TCP) }, 0 },
	{ CHAIN_RESTORE, "", { V6, L4PROTO(IPPROTO_TCP), HEAR(NFPROTO_IPV6, SAMPLE_TCP_MS) }, WHEN_SECOND_TRY },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV6, IPPROTO_TCP) }, 0 },
	{ CHAIN_RESTORE, "", { V4, L4PROTO(IPPROTO_UDP), HEAR(NFPROTO_IPV4, SAMPLE_UDP_MS) }, WHEN_SECOND_TRY },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV4, IPPROTO_UDP) }, 0 },
	{ CHAIN_RESTORE, "", { V6, L4PROTO(IPPROTO_UDP), HEAR(NFPROTO_IPV6, SAMPLE_UDP_MS) }, WHEN_SECOND_TRY },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV6, IPPROTO_UDP) }, 0 },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV4, IPPROTO_SCTP) }, WHEN_5_10 },
	{ CHAIN_RESTORE, "", { RESTORE(NFPROTO_IPV6, IPPROTO_SCTP) }, WHEN_5_10 },

	/* The second try. A client repeats its SYN, and IPVS schedules that again if the backend has refused the first, or has
	 * weight 0 now. Most clients repeat none, so sluice also gets samples (core/health/samples.h). */
	{ CHAIN_LEAVING, "", { STEP(STEP_ORIGINAL), JUMP(CHAIN_SAMPLES) }, WHEN_SECOND_TRY },
	{ CHAIN_SAMPLES, "needs no answer", { L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN | TCP_PSH, 0, 0), RETURN }, 0 },
	{ CHAIN_SAMPLES, "", { V4, SAMPLE_TCP(NFPROTO_IPV4, SET_SECOND_TRY4) }, 0 },
	{ CHAIN_SAMPLES, "", { V6, SAMPLE_TCP(NFPROTO_IPV6, SET_SECOND_TRY6) }, 0 },
	{ CHAIN_SAMPLES, "", { V4, SAMPLE_UDP(NFPROTO_IPV4, SET_SECOND_TRY4) }, 0 },
	{ CHAIN_SAMPLES, "", { V6, SAMPLE_UDP(NFPROTO_IPV6, SET_SECOND_TRY6) }, 0 },
	{ CHAIN_LEAVING, "", { STATUS(IPS_ASSURED, 0), GOTO(CHAIN_UNANSWERED) }, WHEN_SECOND_TRY },
	{ CHAIN_UNANSWERED, "repeated SYN", { REPEATED_SYN, SENT_TO(SET_SECOND_TRY4),
					      REPORT_TCP(SIGN_UNANSWERED, SET_REPORTED4) }, 0 },
	{ CHAIN_UNANSWERED, "repeated SYN", { REPEATED_SYN, SENT_TO(SET_SECOND_TRY6),
					      REPORT_TCP(SIGN_UNANSWERED, SET_REPORTED6) }, 0 },
	{ CHAIN_UNANSWERED, "", { GOTO(CHAIN_REFUSALS) }, 0 },
	{ CHAIN_REFUSALS, "", { SYN_ACK, GOTO(CHAIN_SERVED) }, 0 },
	{ CHAIN_REFUSALS, "reset", { REFUSAL, SENT_TO(SET_SECOND_TRY4), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "reset", { REFUSAL, SENT_TO(SET_SECOND_TRY6), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "unreachable", { UNREACHABLE(ICMP4, 3), SENT_TO(SET_SECOND_TRY4), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "unreachable", { UNREACHABLE(ICMP6, 1), SENT_TO(SET_SECOND_TRY6), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "", { CLOSED(ICMP4, 3, 3), SENT_TO(SET_SECOND_TRY4), REPORT_ANSWER(SIGN_ICMP, SET_ANSWERS4) }, 0 },
	{ CHAIN_REFUSALS, "", { CLOSED(ICMP6, 1, 4), SENT_TO(SET_SECOND_TRY6), REPORT_ANSWER(SIGN_ICMP, SET_ANSWERS6) }, 0 },
	/* nft loads a saved rule with ports of conntrack only if it names a protocol. */
	{ CHAIN_SERVED, "", { V4, L4PROTO(IPPROTO_TCP), SERVED_BY(SET_FAILED4), REPORT_SERVED(SET_ANSWERS4) }, 0 },
	{ CHAIN_SERVED, "", { V6, L4PROTO(IPPROTO_TCP), SERVED_BY(SET_FAILED6), REPORT_SERVED(SET_ANSWERS6) }, 0 },
	{ CHAIN_SERVED, "", { V4, L4PROTO(IPPROTO_TCP), SENT_TO(SET_CLIENTS4), REPORT_SERVED(SET_ANSWERS4) }, 0 },
	{ CHAIN_SERVED, "", { V6, L4PROTO(IPPROTO_TCP), SENT_TO(SET_CLIENTS6), REPORT_SERVED(SET_ANSWERS6) }, 0 },
	{ CHAIN_HOLD, "", { L4PROTO(IPPROTO_TCP), REPORT_TCP(SIGN_RESET, SET_REPORTED4) }, 0 },
	{ CHAIN_HOLD, "", { L4PROTO(IPPROTO_TCP), REPORT_TCP(SIGN_RESET, SET_REPORTED6) }, 0 },
	{ CHAIN_HOLD, "", { ICMP4, REPORT_TCP(SIGN_ICMP, SET_REPORTED4) }, 0 },
	{ CHAIN_HOLD, "", { ICMP6, REPORT_TCP(SIGN_ICMP, SET_REPORTED6) }, 0 },
	/* TCP ignores a reset with a wrong acknowledgement number, and Linux repeats its first SYN at once then
	 * (tcp_rcv_synsent_state_process()). The number has to be only a little too low, or a client's conntrack finds the reset
	 * invalid. A further try would take seconds, so the second reset passes. It is known by its number, because a NAT on the
	 * way may give each try another port. */
	{ CHAIN_HOLD, "", { V4, ACK_ENDS_IN_0, AT_MOST(1, SET_RESETS4), DROP }, 0 },
	{ CHAIN_HOLD, "", { V6, ACK_ENDS_IN_0, AT_MOST(1, SET_RESETS6), DROP }, 0 },
	{ CHAIN_HOLD, "", { V4, L4PROTO(IPPROTO_TCP), AT_MOST(1, SET_RESETS4), STEP(STEP_SPOIL_ACK), RETURN }, 0 },
	{ CHAIN_HOLD, "", { V6, L4PROTO(IPPROTO_TCP), AT_MOST(1, SET_RESETS6), STEP(STEP_SPOIL_ACK), RETURN }, 0 },
	{ CHAIN_HOLD, "", { ICMP4, AT_MOST(1, SET_HELD4), DROP }, 0 },
	{ CHAIN_HOLD, "", { ICMP6, AT_MOST(1, SET_HELD6), DROP }, 0 },
};
const size_t filter_n_rules = ARRAY_SIZE(filter_rules);
