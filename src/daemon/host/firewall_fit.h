/* Chooses whether conntrack sees the true flags of direct routing, by what the firewalls pass (doctor/flags_choice.h). */
#pragma once
#include "base/mono.h"

struct foreign_cache;
struct kernel;
struct reconcile;

struct firewall_fit {          /* borrows its parts */
	struct kernel *kernel; /* of Linux */
	struct reconcile *reconcile;
	struct foreign_cache *rules;
	bool untracked;          /* there is no choice then: IPVS discards each conntrack entry */
	uint64_t one_way_writes; /* at the last look */
	struct mono next_look;
};

/* Sets kernel_traffic.shows_flags by the IPVS table, because the Services are not read yet. */
void firewall_fit_start(bool shows_flags[2]);

/* Both return whether the reconciler has new work. */
bool firewall_fit_see_services(struct firewall_fit *fit); /* cheap: call it when the reconciler has done its work */
bool firewall_fit_see_rules(struct firewall_fit *fit);    /* once in a sync period */
