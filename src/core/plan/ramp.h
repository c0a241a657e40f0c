/* Begins, advances and ends the slow starts of backends. Pure. */
#pragma once
#include "core/weight/weight.h"
#include "core/plan/observed.h"

/* Call it before each plan_make(). It makes virtual servers dirty whose next step is due, and brings the ramps of all dirty ones
 * up to date. Returns when to call it again; MONO_NEVER. */
struct mono ramps_update(struct weight_overrides *overrides, const struct wanted *wanted, struct observed *observed,
			 struct mono now);
