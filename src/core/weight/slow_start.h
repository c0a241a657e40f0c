/* The backends whose weight still rises (sluice/slow-start). core/plan/ramp keeps the list, and core/weight/weight reads it. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/wanted/locality.h"

struct ramp {
	struct rs_key rs;
	uint32_t uid; /* as in struct wanted_rs */
	uint8_t step; /* from 1. RAMP_STEPS: it came when no backend served, and will begin with its full weight */
	struct mono since;
};
/* One for each virtual server with a slow start, even while no weight rises. */
struct ramps {
	struct vs_key vs;
	VEC(struct ramp) list; /* sorted by rs_cmp() */
	struct mono next;      /* the next step of any; MONO_NEVER */
};
struct slow_starts {
	struct map vss; /* struct ramps by vs */
	bool any_rises; /* false: none of them has a next step */
};
void slow_starts_fini(struct slow_starts *all);
struct ramps *slow_starts_find(const struct slow_starts *all, const struct vs_key *vs); /* NULL: none */
struct ramps *slow_starts_add(struct slow_starts *all, const struct vs_key *vs);
void slow_starts_remove(struct slow_starts *all, struct ramps *ramps); /* frees it; NULL is fine */

const struct ramp *ramps_find(const struct ramps *ramps, const struct rs_key *rs); /* ramps may be NULL. NULL: none */
