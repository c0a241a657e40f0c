/* With --serve=if-given or if-alone: finds out when the daemon has to leave the node to kube-proxy. */
#pragma once
#include "core/model/node.h"

#include <uv.h>

struct tenure { /* zeroed: it never ends */
	uv_timer_t timer;
	void (*wake)(void *ctx);
	void *ctx;
	int proxy; /* its process */
	int end;   /* DAEMON_HANDED_BACK or DAEMON_DISPLACED; 0: not yet */
};
void tenure_start(struct tenure *tenure, uv_loop_t *loop, void (*wake)(void *ctx), void *ctx);
bool tenure_ends(struct tenure *tenure, const struct node *self); /* self may be NULL. Logs why */
void tenure_stop(struct tenure *tenure); /* closes its timer */
