/* Tests the idle connections of a withdrawn backend, in rounds. A round prompts a few clients for an ACK, and
 * repeats each ACK to the backend as a TCP keepalive. That has the client's addresses and sequence numbers, so a
 * firewall treats it like the client's own data, and a live backend has to answer it.
 *
 * Silence counts only for a connection whose keepalive was sent, and whose numbers conntrack has accepted.
 * Whatever else goes wrong proves nothing. core/drain/dead_backend draws the conclusion. Pure. */
#pragma once
#include "base/mono.h"
#include "core/drain/flow.h"

#define KEEPALIVES_MAX 16      /* connections of one round */
#define KEEPALIVES_WAIT_MS 500 /* for the client's ACK */

/* Part of struct dead_backend. */
struct keepalives {
	struct mono next;              /* of the next round; MONO_NEVER: there is none */
	struct mono began;             /* of the round that is not judged yet; MONO_NEVER */
	uint32_t sent[KEEPALIVES_MAX]; /* hashes of its connections that got a keepalive */
	uint32_t cursor;               /* the flow with which the next choice begins */
	uint8_t n_sent;
	uint8_t rounds;                /* since the last sign of life */
	uint8_t silent, useless;       /* rounds in a row without an answer; without a keepalive */
	uint8_t rests;                 /* times that the backend was left alone */
	bool once;                     /* none follows a sign of life: rounds would keep idle connections in IPVS */
};

struct keepalives keepalives_begin(struct mono now);

/* Begins a round. Writes the indexes of the flows to prompt, and returns their number. 0: there is no round. */
size_t keepalives_choose(struct keepalives *k, const struct flow *flows, size_t n, int64_t limit_ms, struct mono now,
			 size_t ret[KEEPALIVES_MAX]);
/* Does this round mark all connections, not only the chosen ones? Then a client's own keepalive cannot pass for an answer. */
bool keepalives_mark_all(const struct keepalives *k);
void keepalives_sent(struct keepalives *k, const struct flow *flow);
bool keepalives_was_sent(const struct keepalives *k, const struct flow *flow);

enum keepalives_result {
	KEEPALIVES_ANSWERED,
	KEEPALIVES_SILENT,
	KEEPALIVES_DISPUTED, /* silent, but other connections seem to get answers */
	KEEPALIVES_USELESS,  /* no keepalive was sent */
};
/* Ends the round, and sets next. */
void keepalives_end(struct keepalives *k, enum keepalives_result result, int64_t limit_ms, struct mono now);
