/* The vocabulary of the rules in rules.c: each rule is a row of steps. Private to the filter. */
#pragma once
#include "core/health/evidence.h"
#include "kernel/filter/sets.h"
#include "kernel/kernel.h"

#include <netinet/in.h> /* before linux/netfilter.h, which has some of the same names */
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>

enum step_kind {
	STEP_END,
	STEP_NFPROTO,     /* number */
	STEP_L4PROTO,     /* number */
	STEP_IN,          /* the set has the packet's key */
	STEP_NOT_IN,
	STEP_FTP_IN,      /* the same with FTP_PORT in place of the packet's port */
	STEP_SOURCE_IN,   /* the same for its source */
	STEP_REPLY,       /* conntrack has it as a reply */
	STEP_BYTE,        /* low ≤ (byte at offset of the transport header & mask) ≤ high */
	STEP_CT,          /* the conntrack state is one of these bits */
	STEP_STATUS,      /* of the bits number in the conntrack status, exactly the bits low are set */
	STEP_DYING,       /* conntrack has deleted the packet's entry */
	STEP_TRACKS,      /* the packet belongs to a connection of the protocol number; an ICMP error does too */
	STEP_SENT_TO,     /* the set has the key that the packet's connection was made to, with its client if the set has those */
	STEP_SERVED_BY,   /* the set has the backend of the packet's connection */
	STEP_AT_MOST,     /* low times for this connection, which the set remembers */
	STEP_REPORT,      /* tell sluice the sign offset: low times a second for each backend in the set, high times for all */
	STEP_SAMPLE,      /* report SIGN_SENT, unless the backend was sampled or heard within number ms; high a second */
	STEP_HEAR,        /* note for number ms that the backend was heard, and report that once if it was sampled */
	STEP_ORIGINAL,    /* conntrack has it as a packet of the client */
	STEP_SPOIL_ACK,   /* clears the low 16 bits of TCP's acknowledgement number, and counts */
	STEP_FROM_POD,    /* makes one rule for each range or device of pods */
	STEP_TO_RANGE,    /* makes one rule for each range that is local by one route */
	STEP_FROM_RANGE,  /* the same */
	STEP_FROM_SOURCE, /* makes one rule for each set of source ranges */
	STEP_MASQ_IS_SET, /* the mark has the bit for masquerading */
	STEP_MASQ_SET,
	STEP_MASQ_CLEAR,
	STEP_ACCEPT,
	STEP_DROP,
	STEP_RETURN,
	STEP_JUMP,        /* chain */
	STEP_GOTO,
	STEP_KEEP,        /* the destination stays, whatever later nat rules say; number: NFPROTO_*, 0: that of the range */
	STEP_RESTORE_ADDRESS, /* the source becomes the address that the connection was made to; number: NFPROTO_* */
	STEP_RESTORE_PORT,    /* the same for the port; number: IPPROTO_* */
	STEP_AT_ANCHOR,   /* number: NFPROTO_*; offset: SOURCE or DESTINATION. That address of the packet is the anchor */
	STEP_TO_ANCHOR,   /* it becomes the anchor */
	STEP_FROM_ANCHOR, /* it becomes that of the connection's first packet again */
	STEP_SWAP_FLAGS,  /* if IPv4 has only this one of IP_DF and IP_RF, it gets the other instead */
	STEP_TO_HOOK_PORT,
	STEP_REDIRECT,         /* to this port of the node's loopback address */
	STEP_MASQUERADE,       /* from a port that the kernel chooses: a low one stays low */
	STEP_RESET,       /* refuse with a TCP reset */
	STEP_REJECT,      /* refuse with ICMP port unreachable */
	STEP_REJECT_PROTOCOL, /* refuse with ICMP protocol unreachable (IPv4) */
};
struct step {
	enum step_kind kind;
	uint32_t number; /* or set, bits, mask */
	uint8_t offset, low, high;
	const char *chain;
};
#define STEP(kind) { kind, 0, 0, 0, 0, NULL }
#define NUMBER(kind, number) { kind, number, 0, 0, 0, NULL }
#define V4 NUMBER(STEP_NFPROTO, NFPROTO_IPV4)
#define V6 NUMBER(STEP_NFPROTO, NFPROTO_IPV6)
#define L4PROTO(p) NUMBER(STEP_L4PROTO, p)
#define IN(set) NUMBER(STEP_IN, set)
#define NOT_IN(set) NUMBER(STEP_NOT_IN, set)
#define FTP_IN(set) NUMBER(STEP_FTP_IN, set)
#define SOURCE_IN(set) NUMBER(STEP_SOURCE_IN, set)
#define REPLY STEP(STEP_REPLY)
#define BYTE(offset, mask, low, high) { STEP_BYTE, mask, offset, low, high, NULL }
#define CT(bits) NUMBER(STEP_CT, bits)
#define STATUS(mask, bits) { STEP_STATUS, mask, 0, bits, 0, NULL }
#define FIRST STATUS(IPS_CONFIRMED, 0) /* the first packet of its connection: the only one that nat chains see */
#define SENT_TO(set) NUMBER(STEP_SENT_TO, set)
#define SERVED_BY(set) NUMBER(STEP_SERVED_BY, set)
#define AT_MOST(n, set) { STEP_AT_MOST, set, 0, n, 0, NULL }
#define REPORT(sign, set, each, all) { STEP_REPORT, set, sign, each, all, NULL }
#define SAMPLE(nfproto, ms, all) { STEP_SAMPLE, ms, nfproto, 0, all, NULL }
#define HEAR(nfproto, ms) { STEP_HEAR, ms, nfproto, 0, 0, NULL }
#define FROM_POD STEP(STEP_FROM_POD)
#define TO_RANGE STEP(STEP_TO_RANGE)
#define FROM_RANGE STEP(STEP_FROM_RANGE)
#define FROM_SOURCE STEP(STEP_FROM_SOURCE)
#define KEEP(nfproto) NUMBER(STEP_KEEP, nfproto)
enum { DESTINATION, SOURCE };
#define AT_ANCHOR(nfproto, end) NUMBER(STEP_NFPROTO, nfproto), { STEP_AT_ANCHOR, nfproto, end, 0, 0, NULL }
#define TO_ANCHOR(nfproto, end) { STEP_TO_ANCHOR, nfproto, end, 0, 0, NULL }
#define FROM_ANCHOR(nfproto, end) AT_ANCHOR(nfproto, end), { STEP_FROM_ANCHOR, nfproto, end, 0, 0, NULL }
#define MASQ_SET STEP(STEP_MASQ_SET)
#define ACCEPT STEP(STEP_ACCEPT)
#define DROP STEP(STEP_DROP)
#define RETURN STEP(STEP_RETURN)
#define JUMP(chain) { STEP_JUMP, 0, 0, 0, 0, chain }
#define GOTO(chain) { STEP_GOTO, 0, 0, 0, 0, chain }
#define RESET STEP(STEP_RESET)
#define REJECT STEP(STEP_REJECT)
#define REJECT_PROTOCOL STEP(STEP_REJECT_PROTOCOL)

#define IP_RF 0x8000 /* reserved */
#define IP_DF 0x4000
#define TCP_FLAGS 13 /* offset */
#define TCP_SYN 0x02
#define TCP_RST 0x04
#define TCP_PSH 0x08
#define TCP_SYN_ACK 0x12
#define TCP_SYN_RST_ACK 0x16
#define TCP_RST_ACK 0x14
#define NEW_TCP L4PROTO(IPPROTO_TCP), BYTE(TCP_FLAGS, TCP_SYN_RST_ACK, TCP_SYN, TCP_SYN)
#define TO_HIGH_PORT BYTE(2, 0xff, 1024 >> 8, 0xff)
#define SCTP_CHUNK 12 /* offset of the first chunk's type */
#define SCTP_INIT 1
#define ICMP4 L4PROTO(IPPROTO_ICMP)
#define ICMP6 L4PROTO(IPPROTO_ICMPV6)
#define CT_KNOWN (NF_CT_STATE_BIT(IP_CT_ESTABLISHED) | NF_CT_STATE_BIT(IP_CT_RELATED))

/* Appends the step to the current rule. nth: the number of this rule among those that its row makes; with
 * STEP_FROM_SOURCE the set. */
void filter_put_step(struct nlmsghdr *nlh, const struct step *step, const struct kernel_traffic *traffic, size_t nth);
