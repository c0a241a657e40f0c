/* The user who has started sluice through sudo or doas. A rule that allows only sluice must not allow any other program. */
#pragma once
#include "base/err.h"

struct invoker {                   /* {0}: there is none, so programs run as this process does */
	const char *tool;          /* "sudo" or "doas" */
	char *name, *home, *shell; /* owned */
	uid_t uid;
	gid_t gid;
};
/* Call it early, while the parent process is still there. Fails if there is one whose identity this process cannot take. */
MUST_CHECK int invoker_find(struct invoker *ret, struct err *err);
void invoker_fini(struct invoker *invoker);
MUST_CHECK int invoker_become(const struct invoker *invoker, struct err *err); /* for good: call it in a child */
