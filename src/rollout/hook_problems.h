/* The kubelet ignores what a hook answers. So a hook that did not protect its pod becomes a warning in the log, and a problem. */
#pragma once
#include "core/problem/problems.h"
#include "rollout/missed_nodes.h"

#define HOOK_PROBLEM_MS (10 * 60 * 1000) /* how long it stays open after the last such hook */

struct hook_failure {
	enum problem_kind kind;
	const char *service; /* NULL: the pod has none */
	const char *text;
	bool of_kubelet;     /* false: the pod has asked, which it can do as often as it likes */
};

struct hook_problems;
/* Borrows both. owned: hook_problems_close() */
struct hook_problems *hook_problems_new(struct uv_loop_s *loop, struct problems *problems, struct missed_nodes *nodes);
void hook_problems_close(struct hook_problems *all); /* run the loop afterwards for its closing callbacks */
void hook_problems_add(struct hook_problems *all, const struct hook_failure *failure);
void hook_problems_missed(struct hook_problems *all, const char *node, const char *why);
void hook_problems_update(struct hook_problems *all, struct mono now); /* it calls this itself, once a second */
