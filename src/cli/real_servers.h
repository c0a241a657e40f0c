/* The real servers that IPVS has now, also those of other programs. */
#pragma once
#include "kernel/ipvs/survey.h"

/* Only CAP_NET_ADMIN may read IPVS, so other users ask the daemon. They get no forwarding method, and no count of traffic.
 * interrupted: as for client_get(). owned: ipvs_servers_fini(). */
MUST_CHECK int real_servers_read(const char *run_dir, bool (*interrupted)(void), struct ipvs_servers *ret, struct err *err);
