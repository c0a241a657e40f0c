/* Checks that a command tries itself, once each. Pure; once.h sends them. */
#pragma once
#include "base/map.h"
#include "core/model/check_spec.h"
#include "core/model/types.h"

enum trial_result {
	TRIAL_OPEN, /* there is none yet */
	TRIAL_PASSED,
	TRIAL_FAILED,
	TRIAL_NOT_RUN, /* this machine cannot make the check */
};

/* One request to one server, however many virtual servers have both. */
struct check_trial {
	char *name;         /* unique */
	struct check check; /* its texts are borrowed */
	struct rs_key server;
	bool in_service; /* so only a second failure counts */
	enum trial_result result;
	char *answer; /* "status 503"; NULL while it is open. owned */
};

struct trials { /* {0} is empty */
	VEC(struct check_trial *) list;
	struct map by_name;
};
void trials_fini(struct trials *trials);

/* Adds an open trial if there is none. Borrowed until trials_fini(). */
struct check_trial *trials_get(struct trials *trials, const struct check *check, const struct rs_key *server);
