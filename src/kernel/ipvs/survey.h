/* All that IPVS has, also the settings and virtual servers that sluice does not use: for `sluice export`. */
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

/* Loads the module if necessary. owned, also after a failure: survey_fini(). */
MUST_CHECK int survey_read(struct survey *ret, struct err *err);
void survey_fini(struct survey *survey);
