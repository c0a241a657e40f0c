/* Removes everything that sluice left in the kernel, as its journal says; or only what kube-proxy cannot take over. */
#pragma once
#include "base/err.h"
#include "base/text.h"

struct cleanup_options {
	const char *run_dir;
	const char *device; /* looked at if no journal names another */
	bool force;         /* also while a sluice runs here; with hand_over, also before kube-proxy is there */
	bool hand_over;     /* virtual servers and addresses stay, for kube-proxy; the packet filter and the journal go */
	bool wait;          /* the caller tries again by itself */
};
enum { CLEANUP_STAYS = 1 /* something stays, and its line says why */, CLEANUP_LATER /* only what has connections stays */ };
/* For scripts, of a result of cleanup(): "done", "waiting", "draining" or "failed". */
const char *cleanup_word(int result);
/* Adds one line to said for each kind of object. 0: everything was removed. -EBUSY: a sluice is running. -EAGAIN: kube-proxy is
 * not ready. On an error nothing was changed. */
MUST_CHECK int cleanup(const struct cleanup_options *options, struct text *said, struct err *err);
