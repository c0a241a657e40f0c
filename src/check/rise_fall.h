/* When a backend is checked, and what its answers mean together. Pure. */
#pragma once
#include "base/mono.h"
#include "core/model/check_spec.h"

#define AGAIN_MS 1000 /* an answer that contradicts the state is checked again after this time, or after the interval if that is shorter */

struct rise_fall {
	bool known;        /* there was an answer */
	bool failing;
	bool first;        /* the backend waits for the next answer, which decides alone */
	uint32_t against;  /* answers in a row that contradict failing */
	struct mono since; /* when failing changed last; before that: when the checks began */
};

/* Adds an answer. True: failing has changed, or the backend has waited for it. */
bool rise_fall_add(struct rise_fall *verdict, const struct check *check, bool passed, struct mono now);

/* When the next check begins; began: the last one, MONO_NEVER if there was none. phase: any number that differs between backends. It spreads
 * their checks evenly over the interval, and keeps them so. After a check, now is its end.
 * check->retry_ms replaces AGAIN_MS for failures, and counts from that end. */
struct mono rise_fall_next(const struct rise_fall *verdict, const struct check *check, uint64_t phase, struct mono began, struct mono now);

/* When the next check may begin ahead of its interval, while something waits for the backend. answers_since: its first answer
 * of any kind in this wait, or MONO_NEVER. From then on the pause triples, even if the backend falls silent: it may limit
 * the rate of each client, and each check would renew the ban. */
struct mono rise_fall_early(struct mono began, struct mono answers_since);
