/* Connects the reconciler with the two judges of backends: the health checks, and the second try, which reads the packet
 * filter's reports and makes probes. */
#pragma once
#include "base/err.h"
#include "check/checker.h"

struct detectors;
struct kernel;
struct probing;
struct reconcile;
struct source;

struct health {
	struct detectors *detectors;
	struct checker *checker;
	struct probing *probing; /* NULL: neither the second try nor a drain sends probes */
	void (*wake)(void *ctx); /* the reconciler needs a turn */
	void *ctx;
};

/* Turns the second try on, if this kernel can hold refusals back and lets sluice read its reports. Changes nothing in the
 * kernel. Call it on a zeroed struct, before health_start(). */
MUST_CHECK int health_open_second_try(struct health *health, struct kernel *kernel, struct err *err);
/* For the probes of a director's drains, which need no second try. Call it before health_start(). */
MUST_CHECK int health_open_probes(struct health *health, struct err *err);
/* Set wake and ctx first. source: only for the second try. */
void health_start(struct health *health, struct uv_loop_s *loop, struct reconcile *reconcile, struct source *source);
void health_update(struct health *health); /* call it after each turn */
void health_stop(struct health *health);   /* also if it was never started */
void health_fini(struct health *health);   /* after the loop has closed its handles */
