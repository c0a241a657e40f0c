/* What this node does with a backend that is about to end. */
#pragma once
#include "core/drain/progress.h"
#include "core/model/types.h"

struct backend_state {
	struct rs_key at;     /* port 0: all ports */
	bool awaited;         /* set by the one who asks: it waits for CONDITION_DRAINED */
	bool unsure;          /* it could not be read yet: the rest may be wrong */
	bool served;          /* it gets new connections, or is about to */
	bool keeps_clients;   /* clients with affinity may still connect to it, whatever its weight */
	bool ejected;         /* somewhere it only counts as served because it may return at any time */
	struct drain_progress progress; /* of all its real servers */
	uint64_t version;     /* all this is true of this version of the slices, or a later one; 0: they have no versions */
};

/* What somebody who ends a backend waits for. The words are also the paths of the questions. */
enum condition {
	CONDITION_QUIET,   /* it gets no new connections */
	CONDITION_DRAINED, /* and has none left that is not closed */
	CONDITIONS
};
const char *condition_word(enum condition until); /* "quiet", "drained" */
bool condition_parse(const char *word, enum condition *ret);
/* version: of the slices, at which the backend was seen to leave; 0: any. A node that has not got there may not use the
 * backend now, but has yet to go through the states in which it will. */
bool backend_state_reached(const struct backend_state *use, enum condition until, uint64_t version);
