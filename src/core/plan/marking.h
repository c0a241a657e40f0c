/* Which ports get the firewall mark of a Service that has `ports` beside it. Pure.
 *
 * Services of different files may overlap. A virtual server for one port always keeps that port, also while it has no server.
 * Between two marks, wanted_comes_first() decides. The other one keeps the rest of its ports. */
#pragma once
#include "core/model/service.h"
#include "core/plan/observed.h"
#include "core/wanted/wanted.h"

/* Appends the elements that set the mark of w, unsorted. None, unless w->sets_mark. */
void marking_add_elements(const struct wanted *wanted, const struct observed *observed, const struct wanted_vs *w,
			  struct elements *to);

struct port_claim {
	struct port_range ports;
	const char *service; /* borrowed until wanted_set() */
};
/* True: w asks for ports that another Service gets, and ret has the first of them. */
bool marking_find_conflict(const struct wanted *wanted, const struct observed *observed, const struct wanted_vs *w,
			   struct port_claim *ret);
