/* A *pick-up* is a TCP packet that is new to conntrack, but no SYN. With direct routing, all packets after the SYN are such if
 * the true flags are hidden from conntrack (kernel/filter/one_way.c), and invalid if they are shown. Most firewalls drop invalid
 * packets. Some drop pick-ups instead, or count them towards a rate limit for new connections. */
#pragma once
#include "core/doctor/doctor.h"

enum flags_choice {
	FLAGS_EITHER, /* no rule tells them apart */
	FLAGS_HIDDEN,
	FLAGS_SHOWN,
};
/* With which flags do the connections to host_info->direct pass the firewalls? */
enum flags_choice firewall_choose_flags(const struct host_info *host_info, uint8_t family);
bool firewall_may_thin_out_pickups(const struct foreign *foreign); /* false: no Service needs FLAGS_SHOWN */

/* Warns if a rule is likely to drop all pick-ups for one of host_info->direct. */
void doctor_judge_pickups(const struct host_info *host_info, struct findings *ret);
bool firewall_may_drop_pickups(const struct foreign *foreign); /* false: there is no such warning, whatever the Services are */
