/* The daemon of the small world. It does the steps of src/reconcile in the same order, around
 * the real code of plan, settle and observed. */
#pragma once
#include "core/plan/plan.h"
#include "exhaustive/state.h"

/* The daemon's next step. Each step is an event of its own, so every other event may happen in
 * between. */
enum step { STEP_NONE, STEP_START, STEP_APPLY, STEP_LIST, STEP_READ, STEP_CHECK, STEP_PLAN };
enum step daemon_next(const struct world *w);

enum trouble {
	NO_TROUBLE,
	REFUSED,       /* STEP_APPLY: -ENOMEM */
	UNHEARD,       /* … done, but the answer is lost */
	UNDONE,        /* … not done, and no answer */
	DIES,          /* … done, and the process ends before it reads the answers */
	INTERRUPTED,   /* a read is interrupted */
	SKIPPED,       /* a dump of real servers misses one */
	SKIPPED_TWICE, /* … and the next dump misses it too */
};
struct mishap {
	enum trouble trouble;
	int which; /* index of the operation in the batch, or the real server */
};
bool daemon_can(const struct world *w, struct mishap mishap); /* true if this mishap can hit the next step */
void daemon_step(struct world *w, struct mishap mishap);
bool daemon_reads(const struct world *w); /* true if the next step dumps real servers */

/* A whole audit at once: the lists, then the virtual server. */
bool daemon_can_audit(const struct world *w);
void daemon_audit(struct world *w, struct mishap mishap);
void daemon_restart(struct world *w);
void daemon_hears(struct world *w, struct source source); /* takes what the source says now, and compiles it */
void daemon_obeys(struct world *w, bool out); /* the operator drains A (true) or undrains it */
/* True if there is nothing to do, nothing in doubt, no retry pending, and no change by another
 * program unnoticed. */
bool daemon_quiet(const struct world *w);
/* Number of operations that a plan from scratch would have now. */
size_t daemon_plans_again(const struct world *w);
