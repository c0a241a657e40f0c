/* The second try. If a backend refuses a new TCP connection, the filter hides the refusal from the
 * client, once, and reports it to sluice. The client repeats its SYN, and IPVS schedules that again
 * if the backend has refused the first, or has weight 0 now.
 *
 * A silent backend sends no refusal, so repeated SYNs are reported too. Most clients repeat none,
 * so sluice also gets samples of requests (core/health/samples.h), and CHAIN_RESTORE (replies.c)
 * reports the replies to them. All these chains come after IPVS, and learn the Service and the
 * backend from conntrack. Only CHAIN_HOLD and CHAIN_SPOIL change or drop packets. */
#include "kernel/filter/rules.h"

#define REPEATED_SYN STATUS(IPS_CONFIRMED | IPS_SEEN_REPLY, IPS_CONFIRMED), NEW_TCP
#define SYN_ACK TCP, FLAGS(TCP_SYN_RST_ACK, TCP_SYN_ACK)
/* conntrack deletes an entry if its first answer is a reset. Only a reset in answer to a SYN has the flag ACK. */
#define REFUSAL STEP(STEP_DYING), TCP, FLAGS(TCP_RST_ACK, TCP_RST_ACK)
/* ICMP errors: any "destination unreachable" for a SYN, and "port unreachable" for a datagram. */
#define UNREACHABLE STATUS(IPS_SEEN_REPLY, 0), NUMBER(STEP_TRACKS, IPPROTO_TCP), ICMP, TYPE(3, 1)
#define CLOSED ICMP, NUMBER(STEP_TRACKS, IPPROTO_UDP), TYPE(3, 1), CODE(3, 4)
#define ACK_ENDS_IN_0 TCP, BYTE(10, 0xff, 0, 0), BYTE(11, 0xff, 0, 0)
#define SAMPLE_IS_DUE(set) SENT_TO(SET_SECOND_TRY), NOT_SERVED_BY(set), NOT_SERVED_BY(SET_HEARD)
/* Reports in a second: of one backend, so that a blocked client cannot crowd out others, and of all. */
#define REPORT_FAILURE(sign) REPORT(sign, SET_REPORTED, 2, 200)
#define REPORT_ANSWER(sign) REPORT(sign, SET_ANSWERS, 1000 / REPORT_SERVED_MS, 200)

const struct filter_rule filter_second_try[] = {
	/* Packets of clients. Only the last segment of a request is sure to have PSH, and a client does not
	 * get that far with a large request to a dead backend. */
	{ CHAIN_SAMPLES, "needs no answer", { TCP, FLAGS(TCP_SYN | TCP_PSH, 0), SHORT, RETURN }, 0 },
	/* Most requests end here, at one look-up. IPVS has made the backend their destination, and a key
	 * from the packet is cheaper than one from conntrack. */
	{ CHAIN_SAMPLES, "it answers", { BOTH, IN(SET_HEARD), RETURN }, 0 },
	{ CHAIN_SAMPLES, "", { BOTH, TCP, SAMPLE_IS_DUE(SET_SAMPLED), SAMPLE(SET_SAMPLED, SAMPLE_MS) }, 0 },
	{ CHAIN_SAMPLES, "", { BOTH, UDP, SAMPLE_IS_DUE(SET_SAMPLED), GOTO(CHAIN_DATAGRAM) }, 0 },

	/* A limit for all backends may only put off the next sample. If it could prevent this one, the
	 * busiest backends would get all samples. */
	{ CHAIN_DATAGRAM, "", { BOTH, UDP, PER_SECOND(20), SAMPLE(SET_SAMPLED, SAMPLE_UDP_MS), RETURN }, 0 },
	{ CHAIN_DATAGRAM, "", { BOTH, UDP, SAMPLE(SET_SAMPLED, SAMPLE_MS) }, 0 },

	/* SYNs of clients. They have their own samples, because new and open connections prove different
	 * things (core/health/outage.h), and either kind could crowd out the other. */
	{ CHAIN_UNANSWERED, "", { BOTH, TCP, NOT_IN(SET_HEARD), SAMPLE_IS_DUE(SET_CALLED), SAMPLE(SET_CALLED, SAMPLE_MS) }, 0 },
	{ CHAIN_UNANSWERED,
	  "repeated SYN",
	  { BOTH_UNTESTED, REPEATED_SYN, SENT_TO(SET_SECOND_TRY), REPORT_FAILURE(SIGN_UNANSWERED) },
	  0 },

	/* Replies in connections that are not yet established: finds a backend's first, good or bad. An
	 * ICMP error about a client's packet counts as a reply. */
	{ CHAIN_REFUSALS, "", { SYN_ACK, GOTO(CHAIN_SERVED) }, 0 },
	{ CHAIN_REFUSALS, "", { UDP, RETURN }, 0 },
	{ CHAIN_REFUSALS, "reset", { BOTH_UNTESTED, REFUSAL, SENT_TO(SET_SECOND_TRY), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "unreachable", { BOTH_UNTESTED, UNREACHABLE, SENT_TO(SET_SECOND_TRY), GOTO(CHAIN_HOLD) }, 0 },
	{ CHAIN_REFUSALS, "", { BOTH_UNTESTED, CLOSED, SENT_TO(SET_SECOND_TRY), REPORT_ANSWER(SIGN_ICMP) }, 0 },

	/* A success is reported only if its backend or its client has failed recently. nft loads a saved
	 * rule with ports of conntrack only if it names a protocol. */
	{ CHAIN_SERVED, "", { BOTH, TCP, SERVED_BY(SET_FAILED), REPORT_ANSWER(SIGN_SERVED) }, 0 },
	{ CHAIN_SERVED, "", { BOTH, TCP, SENT_TO(SET_CLIENTS), REPORT_ANSWER(SIGN_SERVED) }, 0 },

	/* Refusals of a SYN: report them, and hold back the first of each connection. */
	{ CHAIN_HOLD, "", { BOTH_UNTESTED, TCP, REPORT_FAILURE(SIGN_RESET) }, 0 },
	{ CHAIN_HOLD, "", { BOTH_UNTESTED, ICMP, REPORT_FAILURE(SIGN_ICMP) }, 0 },
	/* TCP ignores a reset with a wrong acknowledgement number, and Linux repeats its first SYN at once
	 * then (tcp_rcv_synsent_state_process()). The number has to be only a little too low, or a client's
	 * conntrack finds the reset invalid. A further try would take seconds, so the second reset passes.
	 * It is known by its number, because a NAT on the way may give each try another port. */
	{ CHAIN_HOLD, "", { BOTH, ACK_ENDS_IN_0, AT_MOST(1, SET_RESETS), DROP }, 0 },
	{ CHAIN_HOLD, "", { BOTH, TCP, AT_MOST(1, SET_RESETS), COUNT, GOTO(CHAIN_SPOIL) }, 0 },
	{ CHAIN_HOLD, "", { BOTH_UNTESTED, ICMP, AT_MOST(1, SET_HELD), DROP }, 0 },

	/* Without any reset, the client repeats its SYN too, but only after a second. */
	{ CHAIN_SPOIL, "", { TCP, STEP(STEP_SPOIL_ACK), RETURN }, 0 },
	{ CHAIN_SPOIL, SKIPPED, { DROP }, 0 },
	{ 0 },
};
