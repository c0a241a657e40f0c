/* What answers sluice's probes. Everything accepts them, unless the scenario says otherwise. */
#pragma once
#include "reconcile/health/detectors.h"
#include "reconcile/reconcile.h"

struct network_rule {
	struct rs_key at; /* port 0: each port; {0}: each address */
	enum answer answer;
	int64_t delay_ms;
};
struct network_answer {
	struct rs_key from;
	enum answer answer;
	struct mono at;
};
struct network { /* {0} accepts everything */
	VEC(struct network_rule) rules;     /* the last one that fits counts */
	VEC(struct network_answer) answers; /* on their way */
	struct mono now;
	size_t probes;                      /* since the mark */
};

void network_fini(struct network *network);
/* Delivers the answers that have arrived, and lets sluice probe and judge. Returns when to call it again. */
struct mono network_turn(struct network *network, struct reconcile *r, struct mono now);
