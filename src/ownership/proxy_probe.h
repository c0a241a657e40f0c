/* Asks kube-proxy at its own ports whether it works. That also finds one inside another program (K3s). */
#pragma once
#include "kernel/sockets.h"
#include "base/text.h"

#include <uv.h>

enum proxy_health {
	PROXY_ABSENT,
	PROXY_FAILS, /* it has a port, but is starting, stuck or unhealthy */
	PROXY_WORKS,
};

struct proxy_probe {
	uint16_t health_port, metrics_port; /* tried before kube-proxy's defaults; 0: none */
	uint16_t own_port;                  /* is not tried; 0: none */
	void (*ended)(void *ctx);           /* may be NULL */
	void *ctx;

	enum proxy_health health; /* the result */
	uint16_t port;            /* unless PROXY_ABSENT */
	const char *failure;      /* with PROXY_FAILS; static */

	uv_timer_t limit;
	struct line_client *request;
	struct tcp_listener listeners[2]; /* health, metrics; port 0: there is none */
	size_t at;                        /* the one that is asked */
	const char *path;
	struct text response;
	uint64_t synced; /* the inode of the metrics socket that has reported a sync */
};

void proxy_probe_open(struct proxy_probe *probe, uv_loop_t *loop); /* after the first members were set */
void proxy_probe_start(struct proxy_probe *probe);                 /* calls ended(), perhaps before it returns */
void proxy_probe_close(struct proxy_probe *probe);
void proxy_probe_wait(struct proxy_probe *probe); /* all three, without ended(), for a caller that has no loop yet */
