/* Outlier detection: clients' traffic shows which backends fail, and probes only confirm it. Pure.
 *
 * tcp_health.h, udp_health.h and node_health.h each have one state machine. This is what they share. */
#pragma once
#include "core/health/evidence.h"
#include "core/health/silence.h"
#include "core/health/targets.h"
#include "core/health/verdicts.h"
#include "core/model/slice_index.h"

#define OUTLIERS_MAX 1024    /* TCP backends that have a state */
#define PROBE_GAP_MS 200     /* between the first probes: one lost packet proves nothing */
#define PROBE_PERIOD_MS 1000 /* between later ones */

enum { SAMPLES_NEW, SAMPLES_OPEN, SAMPLES_UDP, SAMPLE_KINDS }; /* the first two: TCP connections */

struct outliers { /* {0} is empty */
	/* The user sets now before each call, and the others before a run. */
	struct mono now;
	const struct model *model;
	const struct prober *prober;
	const struct silences *silences;
	struct targets (*backends_of)(void *ctx, const struct vs_key *vs); /* as targets_of() */
	void *ctx;

	struct map samples[SAMPLE_KINDS]; /* of samples.h: one of a kind for each backend at most, the oldest first */
	struct map one_way_nodes;         /* of udp_health.h */
	struct map tcp, udp;              /* by address. Each entry begins with a struct outlier */
	struct map nodes, failing_nodes;  /* by number: all other nodes, and some of those */
	uint64_t here;                    /* this node, as in struct slice_endpoint */
	struct mono due, unknown_due;     /* the next run, and the next probe of an unknown node */
	uint64_t ejections;               /* since the start */
	size_t n_verdicts;                /* that are not {0} */
	bool has_verdict[SLICE_BUCKETS];  /* some endpoint in that bucket */
	bool changed[SLICE_BUCKETS];      /* a verdict there is new. The user clears it */
};
void outliers_fini(struct outliers *o);
/* Have ms passed since then? If not, asks for a run when they have. True for MONO_NEVER. */
bool outliers_elapsed(struct outliers *o, struct mono since, int64_t ms);

struct outlier {
	struct target id;
	struct ejected verdict;
	struct mono entered_at; /* its state */
	bool idle;              /* it may be dropped to make room */
	bool expired;           /* its last verdict has ended without a success */
};
void *outlier_find(const struct map *table, const struct rs_key *at); /* NULL: unknown */
/* The same, but adds a copy of blank if need be. NULL: the table is full. */
void *outlier_get(struct map *table, const struct rs_key *at, const void *blank, size_t size);
void outlier_drop(struct map *table, struct outlier *outlier);
void outlier_identify(struct outliers *o, struct outlier *outlier, const struct target *listed); /* takes its node and uid */
void outlier_publish(struct outliers *o, struct outlier *outlier, struct ejected verdict);       /* once in each run */
