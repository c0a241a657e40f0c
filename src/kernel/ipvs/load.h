/* Loading the module ip_vs. */
#pragma once
#include "kernel/ipvs/ipvs.h"

bool ipvs_is_loaded(void); /* loads nothing, and needs no privilege */
/* Sets ipvs->family. If that loads the module, it gets a table that fits the machine. Needs CAP_NET_ADMIN only. */
MUST_CHECK int ipvs_load(struct ipvs *ipvs, struct err *err);
