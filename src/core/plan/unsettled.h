/* Picks the real servers of a virtual server that a plan has to look at. Most of them are *settled*: they serve as their Service
 * wants, so no plan would change them or what is known of them. Pure, and remembers nothing between two plans. */
#pragma once
#include "core/weight/weight.h"
#include "core/plan/observed.h"

struct unsettled { /* {0}; both are sorted by rs_cmp() */
	VEC(const struct wanted_rs *) wanted;
	VEC(struct seen_rs *) seen;
};
void unsettled_fini(struct unsettled *unsettled);

/* Replaces ret by all real servers of w and vs but the settled ones. Borrowed until either changes. */
void unsettled_find(const struct seen_vs *vs, const struct wanted_vs *w, const struct weights *weights, struct unsettled *ret);
