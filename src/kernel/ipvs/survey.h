/* All that IPVS has, also the settings and virtual servers that sluice does not use. */
#pragma once
#include "kernel/ipvs/ipvs.h"

struct survey_vs {
	struct vs_entry entry;
	VEC(struct rs_entry) servers;
};
struct survey {
	VEC(struct survey_vs) list;
	struct ipvs_timeouts timeouts;
};

/* Empty if the module is not loaded. Needs CAP_NET_ADMIN. owned, also after a failure: survey_fini(). */
MUST_CHECK int survey_read(struct survey *ret, struct err *err);
void survey_fini(struct survey *survey);

struct ipvs_server {
	struct vs_key vs;
	struct rs_row rs;
};
struct ipvs_servers {
	VEC(struct ipvs_server) list;
};

/* The same, as one list of real servers. owned: ipvs_servers_fini(). */
MUST_CHECK int survey_read_servers(struct ipvs_servers *ret, struct err *err);
void ipvs_servers_fini(struct ipvs_servers *servers);
