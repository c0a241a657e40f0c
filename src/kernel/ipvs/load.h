/* Loading the module ip_vs. */
#pragma once
#include "kernel/ipvs/ipvs.h"

/* Sets ipvs->family. If that loads the module, it gets a table that fits the machine. Needs CAP_NET_ADMIN only. */
MUST_CHECK int ipvs_load(struct ipvs *ipvs, struct err *err);
/* One request for the family, without choosing a size. Loads the module if it is missing. */
MUST_CHECK int ipvs_ask_family(struct nl_sock *nl, uint16_t *ret, struct err *err);
