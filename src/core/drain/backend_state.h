/* What this node does with a backend that is about to end. */
#pragma once
#include "core/drain/progress.h"
#include "core/model/types.h"

/* Does it get new connections? Of several virtual servers, the later value counts. Only BACKEND_OUT is quiet. */
enum backend_use {
	BACKEND_OUT,     /* no: it is drained, has left its Service, fails its health check, or is a backup that is not needed */
	BACKEND_PASSIVE, /* as soon as this node, a standby director, takes over */
	BACKEND_EJECTED, /* at its next trial */
	BACKEND_SERVES,  /* yes, or it is about to */
};

struct backend_state {
	struct rs_key at;     /* port 0: all ports */
	bool awaited;         /* set by the one who asks: it waits for CONDITION_DRAINED */
	bool unsure;          /* it could not be read yet: the rest may be wrong */
	enum backend_use use;
	bool keeps_clients;   /* clients with affinity may still connect to it, whatever its weight */
	bool is_listed;       /* a virtual server has it, or wants it */
	bool needs_lookup;    /* the counters may miss its synced connections (core/drain/synced.h) */
	struct drain_progress progress; /* of all its real servers */
	uint64_t version;     /* all this is true of this version of the slices, or a later one; 0: they have no versions */
};
void backend_state_add(struct backend_state *sum, const struct backend_state *part); /* leaves at and version */
struct drain_progress backend_state_progress(const struct backend_state *state);     /* HOLD_NONE: it is drained */

/* What somebody who ends a backend waits for. The words are also the paths of the questions. */
enum condition {
	CONDITION_QUIET,   /* it gets no new connections */
	CONDITION_DRAINED, /* and has none left that is not closed */
	CONDITIONS
};
const char *condition_word(enum condition until); /* "quiet", "drained" */
bool condition_parse(const char *word, enum condition *ret);
/* The verdict of all waits and hooks. version: of the slices, at which the backend was seen to leave; 0: any. A node that has
 * not got there may not use the backend now, but has yet to go through the states in which it will. */
bool backend_state_reached(const struct backend_state *state, enum condition until, uint64_t version);
