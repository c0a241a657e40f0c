/* Reports a Service whose firewall mark a rule has set, once that rule has gone. Pure.
 *
 *   UNSEEN   a rule sets the mark               SEEN
 *   SEEN     none does                          MISSING
 *   MISSING  none does, after the grace time    LOST, which is the problem
 *   any      a rule sets the mark               SEEN
 *
 * An unseen rule is only a warning of the doctor, because sluice cannot read every way to set a mark. */
#pragma once
#include "core/doctor/host_info.h"
#include "core/problem/problems.h"

#define LOST_MARK_GRACE_MS 10000 /* a firewall is empty for a moment while it reloads */

struct watched_mark {
	struct vs_key key;
	char *service;
	/* Private */
	struct mark_rule {
		enum { MARK_RULE_UNSEEN, MARK_RULE_SEEN, MARK_RULE_MISSING, MARK_RULE_LOST } state;
		struct mono missing_since;
		size_t computed_marks; /* of struct foreign, when the rule was last seen */
	} rule;
};
struct lost_marks { /* {0} is empty */
	VEC(struct watched_mark) list;
};
void lost_marks_fini(struct lost_marks *marks);

void lost_marks_add(struct lost_marks *wanted, const struct vs_key *key, const char *service);
/* Watches these marks from now on, and forgets the others. Takes wanted. Returns whether a mark is new. */
bool lost_marks_watch(struct lost_marks *marks, struct lost_marks *wanted);
/* host_info: with all rules. If some could not be read, nothing changes. */
void lost_marks_see(struct lost_marks *marks, const struct host_info *host_info, struct mono now);
void lost_marks_raise(const struct lost_marks *marks, const struct problem_check *check);
