/* The daemon's two TCP ports: one for load balancers and kubelets, which check the node's health,
 * and one for metrics and the status page. No request there can change anything. */
#pragma once
#include "base/err.h"
#include "core/model/types.h"
#include "core/status/history.h"
#include "core/status/view.h"
#include "serve/healthz.h"
#include "serve/metrics.h"

#include <microhttpd.h>

struct probe_thread;
struct uv_loop_s;

/* Called from the loop. */
struct web_callbacks {
	void *ctx;
	void (*health)(void *ctx, struct health_status *ret); /* all except now_ms */
	void (*metrics)(void *ctx, struct metrics *ret); /* all except health and process; the caller frees ret->services.v */
	const char *node;                                /* its name; must outlive the web */
	struct view *(*status)(void *ctx, const struct status_query *query); /* owned by the caller: view_free() */
	const struct view_drain *(*holders)(void *ctx, const struct holders_query *query, struct arena *arena); /* or NULL */
	struct view_history (*history)(void *ctx, const char *service, struct arena *arena);
	char *(*config)(void *ctx);                      /* JSON; owned by the caller: free() */
	/* Answers other paths of the health port; false: it does not know this one. May be NULL. */
	bool (*more)(void *ctx, struct MHD_Connection *connection, const char *path, enum MHD_Result *ret);
};
struct web_ports {
	bool health, metrics;
};
struct web_options {
	const struct rs_key *health, *metrics; /* NULL: do not open this port */
	struct probe_thread *thread;           /* needed with health; must outlive the web */
	unsigned held;                         /* how many clients of more() may wait: see http_hold() */
	bool hard_fail;                        /* web_open() fails if an address is not available; otherwise it tries again */
	struct web_ports closed;               /* as for web_close_ports() */
};

struct web;
/* options and callbacks are copied. owned: web_close(). */
MUST_CHECK int web_open(struct uv_loop_s *loop, const struct web_options *options, const struct web_callbacks *callbacks, struct web **ret, struct err *err);
void web_update(struct web *web); /* copies the answer of health() for the thread now, which also happens each second */
void web_close_ports(struct web *web, struct web_ports closed); /* leaves these to another program, and opens the others */
bool web_listens_at(const struct web *web, uint16_t port);
void web_close(struct web *web); /* NULL is fine; run the loop afterwards for its closing callbacks */
