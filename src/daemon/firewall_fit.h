/* Chooses whether conntrack sees the true flags of direct routing, by what the firewalls pass (doctor/flags_choice.h). */
#pragma once
#include "base/mono.h"

struct kernel;
struct reconcile;
struct wanted;

struct firewall_fit {          /* borrows its parts */
	struct kernel *kernel; /* of Linux */
	struct reconcile *reconcile;
	uint64_t one_way_writes; /* at the last look */
	struct mono next_look;
};

/* Updates kernel_traffic.shows_flags. wanted NULL: the Services are not read yet, so the IPVS table counts. */
void firewall_fit_choose(const struct wanted *wanted, bool shows_flags[2]);

/* Both return whether the reconciler has new work. */
bool firewall_fit_see_services(struct firewall_fit *fit); /* cheap: call it when the reconciler has done its work */
bool firewall_fit_see_rules(struct firewall_fit *fit);    /* once in a sync period */
