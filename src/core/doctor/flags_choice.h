/* With direct routing, the packets after the SYN are new if their true flags are hidden from conntrack, as they are under
 * keepalived, and invalid if the flags are shown (kernel/filter/one_way.c). Most firewalls drop invalid packets. Some drop new
 * ones without a SYN, or count them towards a rate limit for connections. */
#pragma once
#include "core/doctor/doctor.h"

enum flags_choice {
	FLAGS_EITHER, /* neither state fares worse */
	FLAGS_HIDDEN,
	FLAGS_SHOWN,
	FLAGS_SHOWN_IN_DOUBT, /* new packets meet a limit, and invalid ones perhaps a drop. Until 0.6.0 they were invalid */
	FLAGS_NEITHER,        /* a limit, and a certain drop. Hide them: a limit may be generous, but a drop is final */
};
/* With which flags do the connections to host_info->direct pass the firewalls? */
enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family);
bool firewall_may_limit_acks(const struct foreign *foreign); /* false: hidden flags pass, whatever the Services are */
/* Is that the choice for any family? Not for FLAGS_EITHER and FLAGS_HIDDEN. */
bool firewall_needs(const struct host_info *host_info, enum flags_choice choice);
void doctor_note_flags(const struct host_info *host_info, struct findings *ret); /* if both states may fail */
