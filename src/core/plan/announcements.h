/* Decides when a director probes for an IPv4 address that it has bound, and when it announces it by gratuitous ARP. A router
 * keeps a MAC address for minutes to hours, and the kernel announces only the addresses of the card itself. Pure.
 *
 * An address takes these steps when it is bound, and when its card comes up or gets another MAC address:
 *
 *     probe, request, probe, announce, probe, announce
 *
 * A reply from another machine, the *rival*, ends them. They begin again after ARP_RETRY_MS, and then the probes go on until
 * the rival has been silent for ARP_SILENCE_MS: it would not announce the address again after a short fault of its link.
 * After the last step, nothing is due. */
#pragma once
#include "base/cidr.h"
#include "base/map.h"
#include "base/mono.h"
#include "core/problem/problems.h"

/* Between two packets. Commands add up to four a second (inspect/arp_claims.c), and some switches disable a port above 15. */
#define ARP_TICK_MS 210
#define ARP_RETRY_MS 5000
#define ARP_SILENCE_MS 30000
#define ARP_RIVALS_LISTED 10 /* as problems */
#define ARP_STEPS 7

struct mac {
	uint8_t bytes[6];
};
/* One IPv4 network of an Ethernet device that has a carrier. */
struct arp_card {
	struct cidr network;
	struct mac mac;
	int index;
	char name[16];
	struct ip address; /* its own in that network */
};
struct arp_cards {
	VEC(struct arp_card) list;
	VEC(struct mac) own; /* of all devices: a second one in the same LAN answers the probes of the first */
};
void arp_cards_fini(struct arp_cards *cards);

enum arp_packet {
	ARP_PROBE,   /* from 0.0.0.0 */
	ARP_REQUEST, /* from the card's own address: a proxy answers no probe */
	ARP_ANNOUNCEMENT,
};
enum arp_result {
	ARP_SENT,
	ARP_FAILED, /* begin again later: a probe that was not sent proves nothing */
	ARP_BARRED, /* the card does not answer ARP for the address, or may not send: give up */
};
struct arp_sender {
	enum arp_result (*send)(void *ctx, enum arp_packet packet, const struct arp_card *card, const struct ip *ip);
	void *ctx;
};

struct announcement;
struct announcements {       /* {0} is empty */
	bool rivals_changed; /* since announcements_raise() */
	/* Private */
	struct map all;
	struct arp_cards cards;
	struct announcement *queues[ARP_STEPS]; /* by the next step; each in the order of time */
	struct announcement *contested;
	size_t n_contested;
	struct mono next_tick;
};
void announcements_fini(struct announcements *a);

void announcements_set_bound(struct announcements *a, const struct ip *ip, bool bound); /* ignores IPv6 */
void announcements_set_cards(struct announcements *a, struct arp_cards *cards);         /* takes them */
/* An ARP reply has come in at the device with this index. */
void announcements_take_reply(struct announcements *a, int index, const struct ip *ip, const struct mac *from, struct mono now);

struct mono announcements_due(const struct announcements *a); /* MONO_NEVER: only after new input */
void announcements_send(struct announcements *a, const struct arp_sender *sender, struct mono now); /* what is due */
void announcements_raise(struct announcements *a, const struct problem_check *check);
