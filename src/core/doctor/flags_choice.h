/* With direct routing, the packets after the SYN are new if their true flags are hidden from conntrack, as they are under
 * keepalived, and invalid if the flags are shown (kernel/filter/one_way.c). Most firewalls drop invalid packets. Some drop new
 * ones without a SYN, or count them towards a rate limit for connections.
 *
 * This is a guess. Teach it no further case. */
#pragma once
#include "core/doctor/doctor.h"

enum flags_choice {
	FLAGS_EITHER, /* neither state fares worse */
	FLAGS_HIDDEN,
	FLAGS_SHOWN,
	FLAGS_SHOWN_IN_DOUBT, /* new packets meet a limit, and invalid ones perhaps a drop */
	FLAGS_NEITHER,        /* a limit, and a certain drop. Hide them: a limit may be generous, but a drop is final */
};
#define FLAGS_ENTRY "rule against new packets"
#define FLAGS_MAY_HANG \
	"direct routing avoids this rule by the state invalid, but another rule may drop that state, and then connections hang"
#define FLAGS_REMEDY "let each limit or blocklist on new packets match only SYNs, or accept the service addresses before it"

bool conntrack_needs_syns(const struct host_info *host_info); /* nf_conntrack_tcp_loose is 0, so a hidden SYN is invalid */
/* With which flags do the connections to host_info->direct pass the firewalls? */
enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family);
bool firewall_may_limit_acks(const struct foreign *foreign); /* false: hidden flags pass, whatever the Services are */
/* Is that the choice for any family? Not for FLAGS_EITHER and FLAGS_HIDDEN. */
bool firewall_needs(const struct host_info *host_info, enum flags_choice choice);
void doctor_note_flags(const struct host_info *host_info, struct findings *ret); /* if both states may fail */
