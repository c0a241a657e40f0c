/* Connects the health checks of backends with the reconciler: it says which backends to check, and learns which ones fail. */
#pragma once
#include "check/checker.h"

struct detectors;
struct reconcile;
struct report;

struct checks {
	struct detectors *detectors;
	struct checker *checker;
	void (*wake)(void *ctx); /* the reconciler needs a turn */
	void *ctx;
};
void checks_init(struct checks *checks, struct uv_loop_s *loop, struct reconcile *reconcile, void (*wake)(void *ctx), void *ctx);
void checks_update(struct checks *checks); /* call it after each turn */
void checks_report(struct checks *checks, const struct report *report); /* of the packet filter */
