/* The reconciler between the API server of the tests (test/api/server.py) and a kernel that costs nothing. */
#pragma once
#include "yes_kernel.h"

#include "daemon/health.h"
#include "reconcile/reconcile.h"
#include "source/kube/api.h"

#include <stdio.h>
#include <uv.h>

struct rig { /* {0} */
	FILE *to, *from; /* of the server */
	char config[64]; /* a kubeconfig, which the caller deletes */
	uv_loop_t loop;
	struct source *source;
	struct yes_kernel kernel;
	struct reconcile *reconcile;
	struct health health; /* started by the caller, if it needs health checks */
	bool synced;
	size_t bursts;
	int64_t skipped_ms; /* nobody waits */
};

double cpu_ms(void); /* of this process */

void rig_serve(struct rig *b);                                         /* starts the server, which ends with this process */
const char *rig_say(struct rig *b, const char *fmt, ...) PRINTF(2, 3); /* one command to it; returns the answer */
void rig_follow(struct rig *b, enum kube_format format);               /* makes the reconciler, and waits for the first lists */
void rig_hear(struct rig *b);                                          /* waits until the model has the next change */
void rig_settle(struct rig *b);                                        /* takes turns until nothing is due soon */
