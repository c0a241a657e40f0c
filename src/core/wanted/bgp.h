/* --bind-mode=bgp: the settings of a Service that do not suit several active directors. Pure. */
#pragma once
#include "core/wanted/compile.h"

/* True: ret has the gravest one. */
bool bgp_has_gap(const struct service *service, const char *sched, const struct node_facts *facts, struct arena *arena,
		 struct gap *ret);
