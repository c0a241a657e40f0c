/* Does a draining real server still answer its clients? If its node died, it closes no connection,
 * and its clients keep trying for a quarter of an hour. If it only fails its readiness probe, it
 * still answers. The API server reports both alike, so this file decides by packets: those
 * of its clients, and keepalives in the name of idle ones. Pure. */
#pragma once
#include "base/mono.h"
#include "core/drain/keepalives.h"

/* Part of a drain. */
struct dead_backend {
	uint32_t packets[2];      /* to the server, and back: in the last dump of IPVS */
	uint32_t packets_then[2]; /* the same at the last look */
	struct mono looked_at;    /* the last look at its connections in conntrack; MONO_NEVER */
	bool waiting;             /* the last look found clients that wait for an answer, and none that got one */
	struct mono since;        /* all looks since then found it silent; MONO_NEVER: it answers */
	struct mono dead_at;      /* it was silent for the whole limit, and counts as dead; MONO_NEVER */
	struct keepalives keepalives;
};
struct dead_backend dead_backend_begin(struct mono now);

/* Is a look at its connections due? Not if nothing was sent since the last one, and no round of keepalives is
 * due. limit_ms: how long it may be silent; LIMIT_NONE. least_ms: the least time between two looks, because they
 * are expensive. tests: keepalives may be sent. */
bool dead_backend_due(const struct dead_backend *dead_backend, int64_t limit_ms, int64_t least_ms, bool tests, struct mono now);
/* Call it before a look. If that comes far too late and packets have come back meanwhile, the server may have answered while
 * nobody looked: its silence counts anew. */
void dead_backend_resume(struct dead_backend *dead_backend, int64_t limit_ms, int64_t least_ms, struct mono now);
/* Records a look. flows: all its connections, open and closed. Returns whether dead_at was set or cleared. */
MUST_CHECK bool dead_backend_check(struct dead_backend *dead_backend, const struct flow *flows, size_t n, int64_t limit_ms,
				   struct mono now);
