/* Is a backend dead? Kubernetes reports a pod on a dead node like one that only fails its readiness probe.
 *
 * A backend is dead when packets have demonstrably been sent to it, and it has sent nothing at all to any client of this
 * node for the limit. This is the test of one real server, which drains or is suspected by the second try. It feeds the
 * backend's clock (core/health/silence.h). reconcile/observer collects the evidence, by walks of conntrack and rounds of
 * keepalives. Pure.
 *
 *   state           event                                     next state
 *   UNKNOWN, ALIVE  a test is due                             SAMPLING
 *   SAMPLING        a walk has chosen connections             TESTING
 *   TESTING         the backend ignores a round               MARKING
 *   TESTING         three rounds send it nothing              UNKNOWN
 *   MARKING         a walk has marked all its connections     SILENT
 *   SILENT          it ignores a round after the limit        CONFIRMING
 *   SILENT          no such round within two more minutes     UNKNOWN
 *   CONFIRMING      a walk has found all marks intact         DEAD
 *   these two       the backend is heard elsewhere            SILENT, and the limit starts over
 *   any             it answers on a marked connection         ALIVE
 *
 * If only open connections speak against a backend (core/health/outage.h), a firewall may have forgotten just those. It then
 * stays SILENT after the limit, and each round resets the connections whose keepalives it ignores.
 *
 * With a limit of 30 s, a drain has its first round after 1 s, is SILENT after 2 s, has a round every 3 s, and is DEAD after
 * 33 s. A backend that answers is tested again after one, two, then four times the limit. Without the counters of IPVS, a
 * packet goes unnoticed if conntrack forgets its connection before the limit ends. */
#pragma once
#include "base/mono.h"
#include "core/drain/flow.h"
#include "core/health/silence.h"

enum liveness_state {
	LIVENESS_UNKNOWN,
	LIVENESS_ALIVE,
	LIVENESS_SAMPLING,
	LIVENESS_TESTING,
	LIVENESS_MARKING,
	LIVENESS_SILENT,
	LIVENESS_CONFIRMING,
	LIVENESS_DEAD,
};

/* Why the state is UNKNOWN. Without counters, it stays so for about a minute after new clients have given up at the backend,
 * because only IPVS still has their handshakes. */
#define DOUBTS(X)                                                                                                    \
	X(DOUBT_UNTESTED, "no client sends it data, and sluice sends it no keepalives")                              \
	X(DOUBT_NO_KEEPALIVE,                                                                                        \
	  "no keepalive could be sent: clients are asleep or have moved to another node, or a firewall drops it")    \
	X(DOUBT_UNTRACKED, "conntrack does not show all its connections")                                            \
	X(DOUBT_UNCOUNTED, "IPVS counts no packets (sysctl net.ipv4.vs.run_estimation), and keepalives cannot tell") \
	X(DOUBT_DIRECT, "its replies do not pass this node")
enum doubt { DOUBTS(AS_ID) };

/* What IPVS has counted since the last round. */
enum client_data {
	DATA_NONE,
	DATA_SENT,    /* and packets have come back, which may be ICMP errors */
	DATA_IGNORED, /* and nothing has come back */
};

/* Part of struct seen_rs (core/plan/observed.h), while the real server is watched. */
struct liveness {
	struct silence *silence; /* borrowed */
	enum liveness_state state;
	enum doubt doubt;
	struct mono suspect_at; /* without a drain, tests may begin then; MONO_NEVER: it is no suspect */
	struct mono due;        /* of the next test or round; in DEAD, since when */
	struct mono marked_at;  /* when it became SILENT */
	bool needs_tests;       /* as in struct ejected */
	uint8_t rounds, rests;  /* rounds in TESTING; tests that have ended */
	bool idle_done;         /* Keepalives start no further test: they would stop idle connections from expiring. */
	bool untracked;         /* marks cannot show all its packets */

	enum client_data data;
	struct mono counted_since;        /* MONO_NEVER: not counted yet */
	struct mono next_count;           /* a drain has its own */
	uint32_t packets[2], bytes[2];    /* as in struct rs_row, at the last count */
	uint32_t prompts;                 /* that IPVS has yet to count, as packets of the backend */
	struct mono prompted_at, used_at; /* the last prompt; the last change of the counters */
};

struct liveness_settings {
	int64_t limit_ms;
	bool tests_idle; /* keepalives may start a test; otherwise only a client's data does */
	bool test_once;
	bool tests_all;         /* its rounds go through all connections, not through a sample */
	bool cuts_one_by_one;   /* no connection may be cut without a test of its own */
	struct mono limit_from; /* earlier silence does not count for the limit; MONO_NEVER: none does */
};

struct liveness liveness_begin(struct silence *silence, struct mono now);
void liveness_end(struct liveness *l);
/* The real server begins to drain. A silence that has begun goes on. */
void liveness_hurry(struct liveness *l, struct mono now);
/* The second try suspects it: tests may begin at this time, or at an earlier one that it has named. MONO_NEVER: no longer. */
void liveness_suspect(struct liveness *l, struct mono at);
bool liveness_is_needed(const struct liveness *l); /* without a drain: it is a suspect, or silent */
/* Records the counters of IPVS. */
void liveness_count(struct liveness *l, const struct rs_row *row, struct mono now);

struct mono liveness_silent_since(const struct liveness *l); /* its limit counts from then; MONO_NEVER */
struct mono liveness_dead_at(const struct liveness *l);      /* MONO_NEVER: it is not known to be dead */

/* The events of the table. liveness_start() returns whether a test was due. */
bool liveness_start(struct liveness *l, const struct liveness_settings *s, struct mono now);
void liveness_walked(struct liveness *l, const struct liveness_settings *s, struct mono now);
/* ignored: liveness_is_ignored() of any connection of the round. */
void liveness_round(struct liveness *l, const struct liveness_settings *s, bool ignored, struct mono began, struct mono now);
void liveness_answered(struct liveness *l, const struct liveness_settings *s, struct mono now);
void liveness_give_up(struct liveness *l, const struct liveness_settings *s, enum doubt doubt, struct mono now);

/* After liveness_round(): are the connections to be reset whose keepalives the backend has ignored in that round? */
bool liveness_resets(const struct liveness *l, const struct liveness_settings *s, struct mono began, struct mono now);
/* For a marked connection without a packet of the backend: was one sent to the backend? */
bool liveness_is_ignored(const struct liveness *l, const struct flow *flow, bool keepalive_sent);
