/* The one clock of a backend's silence: since when it has ignored packets, and when it was last heard. All real servers with its
 * address and port share it, whatever their weight. Pure.
 *
 * Only tests of its connections (core/drain/liveness.h) start the clock, and any packet of the backend stops it. A drain reads it
 * to end, and core/health/tcp_health.h to hold back trials. */
#pragma once
#include "base/map.h"
#include "base/mono.h"
#include "core/model/types.h"

#define SILENCE_ROUND_GAP_MS 10000 /* at most, between two rounds of a test */

struct silence {
	struct rs_key at;
	unsigned holders;       /* real servers that are watched */
	unsigned witnesses;     /* those whose test has found it silent, and goes on */
	struct mono since;      /* MONO_NEVER: it is not known to be silent */
	struct mono ignored_at; /* when it last ignored a packet of an open connection */
	struct mono heard_at;   /* when a packet last ended its silence */
};

struct silences {            /* {0} is empty */
	struct map backends; /* struct silence */
};

/* The record exists from the first hold until the last release. */
struct silence *silence_hold(struct silences *all, const struct rs_key *rs);
void silence_release(struct silences *all, struct silence *silence);
const struct silence *silence_of(const struct silences *all, const struct rs_key *rs); /* never NULL */

void silence_heard(struct silence *silence, struct mono now);
void silences_heard(struct silences *all, const struct rs_key *rs, struct mono now); /* the same, if it has a record */
/* Do open connections show the silence now? No policy explains that, because it has admitted their clients. */
bool silence_is_shown(const struct silence *silence, struct mono now);
