/* Silence is counted in probes, not in time, so it does not grow while sluice is stalled. */
#include "core/health/node_health.h"

#define SILENT_PROBES 3
#define FIRM_PROBES (SILENT_PROBES + FIRM_MS / PROBE_PERIOD_MS)
#define PODS 3
#define REREAD_PROBES 2       /* of an unknown node: it is read again then, but not for as long as a firewall drops them */
#define UNKNOWN_GAP_MS 100    /* between the probes of two unknown nodes */
#define UNKNOWN_RETRY_MS 5000 /* for one of them. It doubles … */
#define UNKNOWN_DOUBLINGS 7   /* … this often */
#define TIMEOUT_MS 120000     /* longer than Kubernetes takes to withdraw the endpoints */

enum node_state { UNKNOWN, HEALTHY, SUSPECT, EJECTED, HALF_OPEN };
enum node_event { SUCCESS, DOUBT, FAILURE, SILENCE, TIMEOUT };

struct remote_node {
	struct outlier base;
	enum node_state state;
	struct mono probed_at;
	unsigned missed; /* probes of its port */
	bool listed;     /* it has a Node object */
	bool one_way;
	size_t n_pods;
	struct rs_key pods[PODS]; /* that were probed last. A UDP backend responds with a reset */
};

static enum node_state next_state(enum node_state state, enum node_event event)
{
	if (event == SUCCESS)
		return HEALTHY;
	if (event == DOUBT)
		return UNKNOWN;
	switch (state) {
	case UNKNOWN:
		break;
	case HEALTHY:
		return event == FAILURE ? SUSPECT : state;
	case SUSPECT:
		if (event == SILENCE)
			return EJECTED;
		return event == TIMEOUT ? HEALTHY : state;
	case EJECTED:
		return event == TIMEOUT ? HALF_OPEN : state;
	case HALF_OPEN:
		if (event == FAILURE)
			return EJECTED;
		return event == TIMEOUT ? HEALTHY : state;
	}
	return state;
}

static bool has_number(const void *outlier, const void *node)
{
	return ((const struct outlier *)outlier)->id.node == *(const uint64_t *)node;
}

static struct remote_node *find(const struct map *nodes, uint64_t node)
{
	return map_find(nodes, &node, sizeof(node), has_number);
}

static bool is_failing(enum node_state state)
{
	return state != UNKNOWN && state != HEALTHY;
}

static void handle(struct outliers *o, struct remote_node *n, enum node_event event)
{
	const enum node_state next = next_state(n->state, event);

	if (next == n->state)
		return;
	if (next == UNKNOWN)
		o->unknown_due = o->now;
	if (next == SUSPECT)
		map_add(&o->failing_nodes, &n->base.id.node, sizeof(n->base.id.node), n);
	if (event == SILENCE)
		o->ejections++;
	if (is_failing(n->state) && !is_failing(next)) {
		map_remove(&o->failing_nodes, &n->base.id.node, sizeof(n->base.id.node), n);
		outlier_publish(o, &n->base, (struct ejected){ 0 });
	}
	if (!is_failing(next))
		n->missed = 0;
	n->state = next;
	n->base.entered_at = o->due = o->now;
}

static void list_node(void *ctx, const struct node *node)
{
	struct outliers *o = ctx;
	const uint64_t number = slice_number(node->name);
	struct remote_node *n = find(&o->nodes, number);

	if (number == o->here || !node->n_ips)
		return;
	if (!n) {
		n = xmalloc(sizeof(*n));
		*n = (struct remote_node){ .base.id.node = number, .state = HEALTHY, .probed_at = MONO_NEVER };
		map_add(&o->nodes, &number, sizeof(number), n);
	}
	if (!ip_equal(&n->base.id.at.ip, &node->ips[0])) /* also if it is new */
		handle(o, n, DOUBT);
	n->base.id.at = (struct rs_key){ .ip = node->ips[0], .port = NODE_PROBE_PORT };
	n->listed = true;
}

/* A dead node's object may be deleted before its endpoints. */
void node_health_update(struct outliers *o)
{
	struct remote_node *n;

	MAP_EACH(&o->nodes, n)
		n->listed = false;
	model_each_node(o->model, list_node, o);
	MAP_EACH(&o->nodes, n)
		if (!n->listed && !is_failing(n->state)) {
			map_remove(&o->nodes, &n->base.id.node, sizeof(n->base.id.node), n);
			free(n);
		}
}

bool node_health_lacks(const struct outliers *o, uint64_t node)
{
	const struct remote_node *n = find(&o->nodes, node);

	return node != o->here && (!n || (n->state == UNKNOWN && n->missed == REREAD_PROBES));
}

void node_health_failure(struct outliers *o, uint64_t node, bool one_way)
{
	struct remote_node *n = find(&o->nodes, node);

	if (!n)
		return;
	n->one_way = one_way && (n->one_way || n->state == HEALTHY);
	handle(o, n, FAILURE);
}

void node_health_success(struct outliers *o, uint64_t node)
{
	struct remote_node *n = find(&o->failing_nodes, node);

	if (n)
		handle(o, n, DOUBT);
}

void node_health_probed(struct outliers *o, const struct rs_key *to, enum answer answer)
{
	struct remote_node *n;

	MAP_EACH(to->port == NODE_PROBE_PORT ? &o->nodes : &o->failing_nodes, n) {
		if (rs_same(&n->base.id.at, to) && answer == ANSWER_NOT_RUN && n->missed)
			n->missed--;
		if (rs_same(&n->base.id.at, to) && answer_shows_life(answer))
			handle(o, n, SUCCESS);
		for (size_t i = 0; i < n->n_pods && answer_shows_life(answer); i++)
			if (rs_same(&n->pods[i], to))
				node_health_success(o, n->base.id.node);
	}
}

static void probe(struct outliers *o, struct remote_node *n)
{
	n->probed_at = o->due = o->now;
	if (o->prober->probe(o->prober->ctx, &n->base.id.at) != ANSWER_NOT_RUN)
		n->missed++;
	if (n->state == UNKNOWN || n->missed < 2) /* spare its pods while the port may still respond */
		return;
	n->n_pods = targets_on(o->model, n->base.id.node, n->pods, PODS);
	for (size_t i = 0; i < n->n_pods; i++)
		(void)o->prober->probe(o->prober->ctx, &n->pods[i]);
	if (!n->n_pods)
		handle(o, n, DOUBT);
}

/* Probes at most one. Returns when the next is due. */
static struct mono probe_unknown(struct outliers *o)
{
	struct mono next = MONO_NEVER;
	struct remote_node *n;

	MAP_EACH(&o->nodes, n) {
		const unsigned doublings = n->missed > UNKNOWN_DOUBLINGS ? UNKNOWN_DOUBLINGS : n->missed - 1;

		if (n->state == UNKNOWN && n->listed)
			next = mono_min(next, n->missed ? mono_after(n->probed_at, UNKNOWN_RETRY_MS << doublings) : o->now);
		if (mono_reached(next, o->now)) {
			probe(o, n);
			return mono_after(o->now, UNKNOWN_GAP_MS);
		}
	}
	return next;
}

void node_health_run(struct outliers *o)
{
	struct remote_node *n;

	MAP_EACH(&o->failing_nodes, n) {
		if (n->missed >= SILENT_PROBES && outliers_elapsed(o, n->probed_at, PROBE_GAP_MS))
			handle(o, n, SILENCE);
		if (outliers_elapsed(o, n->probed_at, n->state == SUSPECT ? PROBE_GAP_MS : PROBE_PERIOD_MS))
			probe(o, n);
		if (outliers_elapsed(o, n->base.entered_at, TIMEOUT_MS))
			handle(o, n, TIMEOUT);
		if (n->state == EJECTED || n->state == HALF_OPEN) {
			struct ejected verdict = { .cause = EJECTED_NODE,
						   .firm = n->missed >= FIRM_PROBES,
						   .unproven = n->one_way };

			verdict.on_trial = n->state == HALF_OPEN;
			outlier_publish(o, &n->base, verdict);
		}
	}
	if (mono_reached(o->unknown_due, o->now))
		o->unknown_due = probe_unknown(o);
	o->due = mono_min(o->due, o->unknown_due);
}

struct ejected node_health_verdict(const struct outliers *o, uint64_t node)
{
	const struct remote_node *n = find(&o->failing_nodes, node);

	return n ? n->base.verdict : (struct ejected){ 0 };
}
