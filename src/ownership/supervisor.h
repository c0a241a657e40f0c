/* For --serve=if-given and if-alone: collects the machine's facts on the daemon's loop, and tells the daemon its mode.
 * The daemon is opened again when it begins or ceases to watch, so the supervisor outlives its loop and its source. */
#pragma once
#include "options/config.h"
#include "ownership/machine.h"

struct model;
struct source;

struct supervisor_daemon {
	uv_loop_t *loop;
	struct source *source; /* of the API server; it runs */
	const struct model *model;
	void (*mode_changed)(void *ctx);
	/* Removes what sluice has left in kube-proxy's way. As cleanup(), and cleanup_word() of its result. */
	int (*hand_over)(void *ctx, struct text *said, const char **ret_word, struct err *err);
	void *ctx;
};

struct supervisor;
/* Decides the first mode without the API server. Borrows config and node. owned: supervisor_free() */
struct supervisor *supervisor_new(const struct config *config, const char *node);
void supervisor_free(struct supervisor *s);                      /* NULL is fine */
enum ownership_mode supervisor_mode(const struct supervisor *s); /* NULL: MODE_SERVES */

void supervisor_start(struct supervisor *s, const struct supervisor_daemon *daemon);
void supervisor_see_node(struct supervisor *s); /* the model has changed. NULL is fine */
void supervisor_stop(struct supervisor *s);     /* closes its handles, if it was started. NULL is fine */
