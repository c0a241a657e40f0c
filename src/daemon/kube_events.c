/* Remembers which problems were posted. */
#include "daemon/kube_events.h"

#include "base/text.h"
#include "core/drain/operator_drain.h"
#include "core/model/model.h"
#include "core/model/slice_index.h"

#include <string.h>

#define SPEAKERS 3                 /* more than one, because a node may be down */
#define WITNESSES 50               /* for TRAIT_OBSERVED. Not all nodes: one crashed pod would get thousands of Events … */
#define WITNESS_MS (5 * 60 * 1000) /* … and only after this long, when Kubernetes has usually removed such a pod */
#define AGAIN_MS (10 * 60 * 1000)  /* a problem that comes and goes is posted this often */

/* The problems of one reason and Service, for example one for each port. */
struct known {
	char *key; /* "AddressConflict default/web" */
	VEC(const struct problem *) open;
	bool posted;       /* since they began */
	bool lasts;        /* they were there at the last update: each new Service is without endpoints for a moment */
	struct mono began;
	struct mono again; /* no Event before this time */
};

static bool is_known(const void *known, const void *key)
{
	return strcmp(((const struct known *)known)->key, key) == 0;
}

static void forget(struct kube_events *events, struct known *known)
{
	map_remove(&events->known, known->key, strlen(known->key), known);
	free(known->key);
	free(known->open.v);
	free(known);
}

void kube_events_fini(struct kube_events *events)
{
	struct known *known;

	MAP_EACH(&events->known, known)
		forget(events, known);
	map_fini(&events->known);
}

static void post(const struct kube_events *events, struct known *known, const struct problem *problem, struct mono now)
{
	events->post(events->ctx, problem->object, problem_info(problem->kind)->reason, problem->text);
	known->posted = true;
	known->again = mono_after(now, AGAIN_MS);
}

static bool is_due(const struct known *known, struct mono now)
{
	return !known->posted && mono_reached(known->again, now);
}

static bool is_own(const struct problem *problem)
{
	return !problem_is(problem->kind, TRAIT_SHARED) && !problem_is(problem->kind, TRAIT_OBSERVED);
}

static void take_out(struct known *known, const struct problem *problem)
{
	for (size_t i = 0; i < known->open.n; i++)
		if (known->open.v[i] == problem)
			known->open.v[i] = known->open.v[--known->open.n];
}

void kube_events_listen(void *ctx, const struct problem *problem, bool begins, struct mono now)
{
	struct kube_events *events = ctx;
	CLEANUP(free_p) char *key = xfmt("%s %s", problem_info(problem->kind)->reason, problem->object);
	struct known *known = map_find(&events->known, key, strlen(key), is_known);

	if (!service_valid(problem->object) || !problem_reaches(problem->kind, SEVERITY_WARNING) || (!begins && !known))
		return;
	if (!begins) {
		take_out(known, problem);
		return;
	}
	if (!known) {
		known = xzalloc(sizeof(*known));
		known->key = TAKE(key);
		known->again = now;
		map_add(&events->known, known->key, strlen(known->key), known);
	}
	if (!known->open.n) {
		known->posted = known->lasts = false;
		known->began = now;
	}
	*vec_push(&known->open) = problem;
	if (is_own(problem) && is_due(known, now))
		post(events, known, problem, now);
}

/* All nodes have the same slices, so they agree on an order of those with endpoints, without a list of Nodes. */
struct rank {
	bool known;
	bool has_endpoints; /* or no node has */
	size_t n_before;    /* counted up to WITNESSES */
};

static bool is_among(uint64_t node, const uint64_t *nodes, size_t n)
{
	while (n && nodes[n - 1] != node)
		n--;
	return n > 0;
}

static struct rank rank_of(const struct kube_events *events)
{
	const uint64_t here = slice_number(events->node);
	struct rank rank = { .known = true };
	uint64_t before[WITNESSES];
	const struct slice *slice;
	bool any = false;

	for (size_t bucket = 0; bucket < SLICE_BUCKETS && rank.n_before < WITNESSES; bucket++)
		MAP_EACH(model_slices_in(events->model, bucket), slice)
			for (size_t i = 0; i < slice->n_endpoints && rank.n_before < WITNESSES; i++) {
				const uint64_t node = slice->endpoints[i].node;

				if (!node || slice_bucket(node, &slice->endpoints[i].ip) != bucket)
					continue;
				any = true;
				rank.has_endpoints = rank.has_endpoints || node == here;
				if (node < here && !is_among(node, before, rank.n_before))
					before[rank.n_before++] = node;
			}
	rank.has_endpoints = rank.has_endpoints || !any;
	return rank;
}

/* One that this node has to post; NULL: none. */
static const struct problem *choose(const struct known *known, const struct rank *rank, struct mono now)
{
	const bool speaks = known->lasts && rank->has_endpoints && rank->n_before < SPEAKERS;
	const bool witnesses = rank->n_before < WITNESSES && now.ms - known->began.ms >= WITNESS_MS;

	for (size_t i = 0; i < known->open.n; i++)
		if (is_own(known->open.v[i]) || speaks || (witnesses && problem_is(known->open.v[i]->kind, TRAIT_OBSERVED)))
			return known->open.v[i];
	return NULL;
}

void kube_events_update(struct kube_events *events, struct mono now)
{
	struct rank rank = { .known = false };
	struct known *known;
	size_t n = 0;

	MAP_EACH(&events->known, known) {
		const struct problem *problem;

		if (is_due(known, now) && !rank.known)
			rank = rank_of(events);
		problem = is_due(known, now) ? choose(known, &rank, now) : NULL;
		if (problem && n++ < PROBLEMS_BURST) /* all are due at once if this node has just become one of the first */
			post(events, known, problem, now);
		known->lasts = true;
		if (!known->open.n && mono_reached(known->again, now))
			forget(events, known);
	}
}
