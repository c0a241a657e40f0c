/* Firewalls that drop each TCP packet that is new to conntrack but no SYN: a *pick-up*. With direct routing, all packets after
 * the SYN are such, unless conntrack sees the true flags (kernel/filter/one_way.c). */
#pragma once
#include "core/doctor/doctor.h"

/* Is that certain for all Services of a family, and for all clients but single hosts? */
bool firewall_drops_all_pickups(const struct foreign *foreign, uint8_t family);
bool firewall_may_drop_pickups(const struct foreign *foreign); /* false: it does for no Service */
/* Warns if it is likely for one of host_info->direct, or if sluice still expects such a firewall. */
void doctor_judge_pickups(const struct host_info *host_info, struct findings *ret);
