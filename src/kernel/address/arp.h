/* Lists the machine's Ethernet cards, sends ARP requests and receives replies. */
#pragma once
#include "core/plan/announcements.h"
#include "kernel/netlink.h"

/* Leaves out the cards of a VRF, which do not answer for the addresses outside it. owned: arp_cards_fini() */
MUST_CHECK int arp_cards_read(struct arp_cards *ret, struct err *err);
/* The socket becomes readable when a device changes. owned: nl_close(), also after a failure */
MUST_CHECK int arp_cards_watch(struct nl_sock *nl, struct err *err);
void arp_cards_drop_events(struct nl_sock *nl);
bool arp_device_answers(const char *device); /* also for the addresses of other devices: arp_ignore is 0 */

/* Returns a socket that never blocks, or a negative errno. Needs CAP_NET_RAW. owned: close() */
MUST_CHECK int arp_open(void);
bool arp_send(int fd, enum arp_packet kind, const struct arp_card *card, const struct ip *ip);

struct arp_reply {
	int index; /* of the device that received it */
	struct ip ip;
	struct mac mac;
};
bool arp_receive(int fd, struct arp_reply *ret); /* false: none is waiting */
