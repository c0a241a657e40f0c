/* The state of one backend on all directors. Call these only if directors_count() is not 0. */
#pragma once
#include "cli/drain/directors.h"
#include "core/drain/backend_state.h"
#include "core/drain/operator_drain.h"

struct overview {               /* {0}: none was taken yet */
	struct replies replies; /* of BACKEND_PATH */
	struct director_report reports[DIRECTORS_MAX];
	unsigned drained;        /* the directors that have an operator drain for it */
	unsigned partly_drained; /* … for one of its ports or Services */
	unsigned holders;        /* of any of its addresses */
	unsigned standbys;       /* for any of them */
	/* For overview_repeat_drain(). */
	bool has_ordered; /* set by the caller: the drain is this command's own */
	unsigned warned, repeated, outages[DIRECTORS_MAX];
};
void overview_fini(struct overview *overview);
void overview_take(struct overview *overview, const struct backend *backend, enum condition until);
/* A director forgets its drains when it boots. This gives it the drain of this director, or of one that holds an address.
 * Each gets it once after each outage, so that it does not fight `sluice undrain`. Returns whether any has got it. */
bool overview_repeat_drain(struct overview *overview, const struct backend *backend);
/* The holders are done, so the standbys' copies are outdated. They would send clients back after a failover. */
void overview_clear_standbys(const struct overview *overview, const struct backend *backend, enum condition until);
