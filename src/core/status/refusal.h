/* Says why a virtual server refuses new connections: it has no backends, or all are out of service. Pure. */
#pragma once
#include "core/wanted/compile.h"
#include "core/weight/weight.h"
#include "core/status/view.h"

/* False: it has a backend in service. */
bool refusal_is(const struct weights *ask, enum problem_kind *ret_kind);
/* owned: free(). The sentence for what refusal_is() gave. */
char *refusal_sentence(const struct weights *ask, enum problem_kind kind);
/* All backends fail their health checks. refuse: they are out of service then. owned: free() */
char *refusal_checks_sentence(const struct weights *ask, bool refuse);
/* The kernel has no such scheduler. Sets all of ret but its object; texts in arena.
 * old: the one in use instead; NULL: there is no virtual server. */
void refusal_scheduler(const struct vs_key *vs, const char *sched, const char *old, struct arena *arena, struct view_problem *ret);
/* For an outage: how to end an operator drain, if that would help; else the usual advice, which it takes. owned: free() */
char *refusal_advice(const struct weights *ask, char *usual);
