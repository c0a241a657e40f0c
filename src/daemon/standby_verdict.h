/* Whether sluice may serve a node with --serve=if-given or if-alone. Pure. */
#pragma once
#include "source/kube/claims.h"

#define STANDBY_PATIENCE_MS 20000 /* for a kube-proxy that restarts */

/* The words are stable: scripts get them from `sluice probe up -o json`. */
#define STANDBY_REASONS(X)                                                                                       \
	X(STANDBY_PROXY, "ProxyAtWork", "kube-proxy serves this node")                                           \
	X(STANDBY_BACK, "HandedBack", "the node has the label sluice/back, but no kube-proxy runs")              \
	X(STANDBY_EXPECTED, "ProxyExpected", "kube-proxy is meant to serve this node, but does not run")         \
	X(STANDBY_NOT_GIVEN, "NotGiven", "kube-proxy has stopped, and the node lacks the label sluice/serve=yes") \
	X(STANDBY_UNSURE, "Unsure", "a kube-proxy may yet start")                                                \
	X(STANDBY_NO_ANSWER, "NoAnswer", "it is not known whose node this is")                                   \
	X(SERVE_AGAIN, "ServedBefore", "sluice has served this node before")                                     \
	X(SERVE_GIVEN, "Given", "the node was given to sluice")                                                  \
	X(SERVE_ALONE, "NoOtherProxy", "the node has no other proxy")
enum standby_reason {
#define X(id, word, text) id,
	STANDBY_REASONS(X)
#undef X
};
const char *standby_word(enum standby_reason reason);
const char *standby_text(enum standby_reason reason);
static inline bool standby_serves(enum standby_reason reason) { return reason >= SERVE_AGAIN; }

struct standby_facts {
	bool at_work;     /* another proxy is, now */
	bool was_at_work; /* this process has seen one */
	bool rules;       /* the kernel has kube-proxy's rules */
	bool ours;        /* sluice has served here since the boot, and has not begun to hand over */
	bool if_alone;    /* --serve=if-alone */
	int64_t alone_ms; /* for how long no proxy has been seen */
	const struct kube_claims *claims; /* NULL: the API server does not answer, or was not asked */
};
enum standby_reason standby_judge(const struct standby_facts *facts);
