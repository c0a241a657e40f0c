/* Reports a Service whose firewall mark no rule sets. Pure.
 *
 *   UNSEEN   no rule can set the mark           ABSENT, which is a problem while the mark is idle
 *   ABSENT   a rule computes a mark             UNSEEN
 *   UNSEEN   a rule sets the mark               SEEN
 *   SEEN     none does                          MISSING
 *   MISSING  none does, after the grace time    LOST, which is a problem
 *   any      a rule sets the mark               SEEN
 *
 * sluice cannot read every way to set a mark, so an absent rule alone is only a warning of the doctor. */
#pragma once
#include "core/doctor/host_info.h"
#include "core/problem/problems.h"

#define LOST_MARK_GRACE_MS 10000 /* a firewall is empty for a moment while it reloads */

struct watched_mark {
	struct vs_key key;
	char *service;
	/* Private */
	struct mark_rule {
		enum { MARK_RULE_UNSEEN, MARK_RULE_ABSENT, MARK_RULE_SEEN, MARK_RULE_MISSING, MARK_RULE_LOST } state;
		bool is_idle; /* with ABSENT: clients should have come, but none has */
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
/* After lost_marks_see(): asks is_idle() about each mark without a rule. */
void lost_marks_see_clients(struct lost_marks *marks, bool (*is_idle)(void *ctx, const struct vs_key *key), void *ctx);
void lost_marks_raise(const struct lost_marks *marks, const struct problem_check *check);
