/* Checks the backends of Services, each in its own rhythm, and tells which ones fail. Nothing blocks: everything runs on the loop. */
#pragma once
#include "base/mono.h"
#include "core/model/check_spec.h"
#include "core/model/types.h"

struct comeback;
struct uv_loop_s;
struct problem_check;
struct arena;
struct trace;
struct view;
struct view_drain;

#define CHECKS_OPEN_MAX 1000 /* checks at the same time, if there are enough descriptors; others wait (check/queue.h) */

/* A backend begins to fail its checks, or passes them again. Also called with false for a failing one that is no longer checked. */
typedef void checker_changed_fn(void *ctx, const char *service, const struct rs_key *rs, bool failing);

struct checker;
struct checker *checker_new(struct uv_loop_s *loop, checker_changed_fn *changed, void *ctx); /* owned: checker_stop(), then checker_free() */
void checker_stop(struct checker *checker); /* closes all handles; run the loop afterwards; NULL is fine */
void checker_free(struct checker *checker); /* NULL is fine */

/* Calls not_run, with the ctx of checker_new(), whenever the check that checker_ask() asked for cannot run. */
typedef void checker_not_run_fn(void *ctx, const char *service, const struct rs_key *rs);
void checker_report_not_run(struct checker *checker, checker_not_run_fn *not_run);

/* Before the first check: it may use this many descriptors, in place of its share and of CHECKS_OPEN_MAX. */
void checker_widen(struct checker *checker, size_t descriptors);

/* Begins to check a backend, or changes its check. failing: the result so far, which a new one starts with. Copies everything. */
void checker_put(struct checker *checker, const char *service, const struct check *check, const struct rs_key *rs, bool failing);
/* After checker_put(): check it at once. The next answer alone decides, and is told even if it changes nothing. */
void checker_ask(struct checker *checker, const char *service, const struct rs_key *rs);
/* The same for a new backend, which this machine may not reach yet. For some minutes, it gets early checks
 * (rise_fall_early()) until it passes. */
void checker_await(struct checker *checker, const char *service, const struct rs_key *rs);
/* Makes its next check an early one. Only answers after `since` slow that down. The result counts as usual. */
void checker_hurry(struct checker *checker, const char *service, const struct rs_key *rs, struct mono since);
void checker_drop(struct checker *checker, const char *service, const struct rs_key *rs); /* an unknown one is fine */
void checker_wake(struct checker *checker); /* call it after any number of these five */
/* A masqueraded client got "port unreachable" from it. A check then gets none, because the backend limits its errors. */
void checker_refused(struct checker *checker, const char *service, const struct rs_key *rs);

/* Each adds the checks: to the real servers and drains of a view, to some drains, to a trace, or to a comeback. */
void checker_view(const struct checker *checker, struct view *view);
void checker_view_drains(const struct checker *checker, struct view_drain *drains, size_t n, struct arena *arena);
void checker_view_trace(const struct checker *checker, struct trace *trace, struct arena *arena);
void checker_comeback(const struct checker *checker, struct comeback *comeback, struct arena *arena);

void checker_problems(struct checker *checker, const struct problem_check *check); /* raises checks that are late or cannot run */
const char *checker_awaited_script(const struct checker *checker); /* one without a result for some backend; NULL: none */

enum checked_state { CHECKED_PASSING, CHECKED_FAILING, CHECKED_UNKNOWN /* no answer yet */, CHECKED_STATES };
const char *checked_state_word(enum checked_state state);
void checker_count(const struct checker *checker, uint64_t ret[CHECKED_STATES]); /* backends by state */

struct checked_result {
	const struct check *check; /* borrowed, like answer */
	enum checked_state state;
	struct mono since;  /* it has had that state */
	bool contradicted;  /* by the last check, which is not enough to change it */
	bool not_run;       /* the last check could not be made */
	struct mono passed; /* when the last check began, if it passed; otherwise MONO_NEVER */
	struct mono failed; /* when a check last failed; MONO_NEVER */
	const char *answer; /* of the last check; borrowed until the loop runs, or the backend is dropped */
};
/* False: it is not checked. service may be NULL. */
bool checker_result(const struct checker *checker, const char *service, const struct rs_key *rs, struct checked_result *ret);
