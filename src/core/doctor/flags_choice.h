/* With direct routing, the packets after the SYN are new if their true flags are hidden from conntrack, as they are under
 * keepalived, and invalid if the flags are shown (kernel/filter/one_way.c). Most firewalls drop invalid packets. Some drop new
 * ones without a SYN, or count them towards a rate limit for connections. */
#pragma once
#include "core/doctor/doctor.h"

enum flags_choice {
	FLAGS_EITHER, /* no rule tells the two states apart */
	FLAGS_HIDDEN,
	FLAGS_SHOWN,
	FLAGS_NEITHER, /* both may fail. Hide them: a limit may be generous, but a drop is final */
};
/* With which flags do the connections to host_info->direct pass the firewalls? */
enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family);
bool firewall_may_limit_acks(const struct foreign *foreign); /* false: hidden flags pass, whatever the Services are */
/* Is that the choice for any family? Only for FLAGS_SHOWN and FLAGS_NEITHER. */
bool firewall_needs(const struct host_info *host_info, enum flags_choice choice);
void doctor_note_flags(const struct host_info *host_info, struct findings *ret); /* if it is FLAGS_NEITHER */
