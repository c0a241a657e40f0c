/* Chooses whom a round of probes asks: the suspect, its node, some siblings and some other nodes. Pure. */
#pragma once
#include "core/health/suspects.h"
#include "core/model/model.h"

#define NODE_PROBE_PORT 10256 /* the service proxy's health port. A refusal is as good as an answer */

/* Fills suspect->round and sets suspect->node; each round gets other controls. here: this node's name. False: the suspect is no
 * serving endpoint any more, or cannot be judged. */
bool targets_choose(const struct suspects *suspects, struct suspect *suspect, const struct model *model, const char *here,
		    struct mono now);
/* The serving endpoints of its Service port. */
size_t targets_count_backends(const struct suspect *suspect, const struct model *model);
