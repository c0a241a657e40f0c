/* Chooses whether conntrack sees the true flags of direct routing, by what other programs' firewalls pass (core/doctor/pickups.h). */
#pragma once
#include "base/mono.h"

struct kernel;
struct reconcile;

struct firewall_fit {          /* borrows its parts */
	struct kernel *kernel; /* of Linux */
	struct reconcile *reconcile;
	uint64_t one_way_writes; /* at the last look */
	struct mono next_look;
};

/* Updates kernel_traffic.shows_flags for the virtual servers that are in the kernel now. */
void firewall_fit_choose(bool shows_flags[2]);

/* Both return whether the reconciler has new work. */
bool firewall_fit_see_services(struct firewall_fit *fit); /* cheap: call it when the reconciler has done its work */
bool firewall_fit_see_rules(struct firewall_fit *fit);    /* once in a sync period */
