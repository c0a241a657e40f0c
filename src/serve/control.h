/* The unix socket for the other commands: HTTP with JSON answers. It shows the daemon's state and
 * takes operator drains. Only root can connect. */
#pragma once
#include "base/err.h"
#include "core/doctor/network_policy.h"
#include "core/status/comeback.h"
#include "core/status/history.h"
#include "core/status/server_list.h"
#include "core/status/trace.h"

#include <microhttpd.h>

struct uv_loop_s;

#define CONTROL_SOCKET "sluice.sock" /* in the run directory */
#define ROLL_LOCK "roll.lock"        /* beside it; `sluice roll` makes it */

enum control_probe { CONTROL_LIVE, CONTROL_READY, CONTROL_COMPLETE, CONTROL_FIT };

/* Called from the loop. */
struct control_callbacks {
	void *ctx;
	/* One for each question. The caller frees a view with view_free(); the other answers are in arena. */
	struct view *(*status)(void *ctx, const struct status_query *query);
	struct view *(*drains)(void *ctx, const struct drains_query *query);
	struct view_backend (*backend)(void *ctx, const struct backend_query *query, struct arena *arena);
	struct comeback (*comeback)(void *ctx, const struct comeback_query *query, struct arena *arena);
	struct server_list (*servers)(void *ctx, const char *service, struct arena *arena); /* service NULL: all with a name */
	struct view_traces (*traces)(void *ctx, const struct trace_target *target, struct arena *arena);
	struct view_history (*history)(void *ctx, const char *service, struct arena *arena); /* as for history_view() */
	struct policy_gaps (*policy_gaps)(void *ctx, struct arena *arena);
	/* Begins or ends an operator drain. ret_n: how many virtual servers each of its backends has. -ENOENT,
	 * -EBUSY, -EAGAIN or another error. */
	int (*order)(void *ctx, const struct drain_order *order, size_t *ret_n, struct err *err);
	/* Answers other GET requests; false: it does not know this path. May be NULL. */
	bool (*more)(void *ctx, struct MHD_Connection *connection, const char *path, enum MHD_Result *ret);
	void (*reload)(void *ctx); /* as SIGHUP */
	int (*probe)(void *ctx, enum control_probe what, struct err *err); /* -EAGAIN: it is not */
};

struct control;
/* Listens at path, mode 0600. The caller holds the lock of the run directory, so an existing socket
 * is a leftover and is removed; anything else at path is -EEXIST. callbacks and path are copied. */
MUST_CHECK int control_start(struct uv_loop_s *loop, const char *path, const struct control_callbacks *callbacks,
			     struct control **ret, struct err *err);
/* Listens again if the socket was removed or replaced; clients of the old one are still answered. 1: it did. The caller holds
 * the lock, as above. */
MUST_CHECK int control_restore(struct control *control, struct err *err);
/* Closes everything and removes the socket; NULL is fine. Run the loop afterwards for its closing callbacks. */
void control_stop(struct control *control);
