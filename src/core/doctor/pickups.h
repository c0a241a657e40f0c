/* Firewalls that drop each TCP packet that is new to conntrack but no SYN: a *pick-up*. With direct routing, all packets after
 * the SYN are such, unless conntrack sees the true flags (flags_choice.h). */
#pragma once
#include "core/doctor/doctor.h"

bool firewall_may_drop_pickups(const struct foreign *foreign);                      /* false: for no Service */
void doctor_judge_pickups(const struct host_info *host_info, struct findings *ret); /* warns of it, for host_info->direct */
