/* The packet filter reports a sample of datagrams and their replies, so each backend in use has an entry. A limit on their number
 * would let those that never reply keep a dead one out. */
#include "core/health/udp_health.h"

#define ONE_WAY_PERIOD_MS 4000 /* between two probes of a node, for all its backends that have never replied */
#define IDENTITY_MS 60000      /* finding a backend's node takes a walk through all endpoints of its Service */

enum udp_state { IDLE, UNANSWERED };

struct udp_backend {
	struct outlier base;
	enum udp_state state;
	struct mono replied_at, identified_at;
};

/* A backend that has never replied has had this node probed, less than ONE_WAY_PERIOD_MS ago. */
struct one_way_node {
	uint64_t node;
	struct mono at;
};

static struct udp_backend *get(struct outliers *o, const struct rs_key *at)
{
	struct udp_backend *b = outlier_find(&o->udp, at);

	if (!b) {
		b = xmalloc(sizeof(*b));
		*b = (struct udp_backend){ .base.id.at = *at, .replied_at = MONO_NEVER, .identified_at = MONO_NEVER };
		map_add(&o->udp, at, sizeof(*at), b);
	}
	return b;
}

static void enter(struct outliers *o, struct udp_backend *b, enum udp_state next)
{
	if (next == b->state)
		return;
	b->state = next;
	b->base.entered_at = o->due = o->now;
}

static bool has_number(const void *one_way, const void *node)
{
	return ((const struct one_way_node *)one_way)->node == *(const uint64_t *)node;
}

static bool was_probed(const struct outliers *o, uint64_t node)
{
	return map_find(&o->one_way_nodes, &node, sizeof(node), has_number) != NULL;
}

static void note_probe(struct outliers *o, uint64_t node)
{
	struct one_way_node *n = xmalloc(sizeof(*n));

	*n = (struct one_way_node){ node, o->now };
	map_add(&o->one_way_nodes, &node, sizeof(node), n);
}

static void forget_probes(struct outliers *o)
{
	struct one_way_node *n;

	MAP_EACH(&o->one_way_nodes, n) {
		if (!outliers_elapsed(o, n->at, ONE_WAY_PERIOD_MS))
			return; /* the others are newer */
		map_remove(&o->one_way_nodes, &n->node, sizeof(n->node), n);
		free(n);
	}
}

static bool is_identified(const struct outliers *o, const struct udp_backend *b)
{
	return mono_set(b->identified_at) && o->now.ms - b->identified_at.ms <= IDENTITY_MS;
}

uint64_t udp_health_node_of(const struct outliers *o, const struct rs_key *at)
{
	const struct udp_backend *b = outlier_find(&o->udp, at);

	return b && is_identified(o, b) ? b->base.id.node : 0;
}

static bool is_news(const struct outliers *o, const struct udp_backend *b)
{
	if (mono_set(b->replied_at) || node_health_verdict(o, b->base.id.node).cause)
		return b->state == IDLE;
	return !was_probed(o, b->base.id.node) || !is_identified(o, b);
}

static void tell_node(struct outliers *o, struct udp_backend *b, const struct vs_key *vs)
{
	CLEANUP(targets_fini) struct targets pods = o->backends_of(o->ctx, vs);
	const struct target *listed = targets_find(&pods, &b->base.id.at);
	const bool one_way = !mono_set(b->replied_at);

	if (!listed)
		return;
	outlier_identify(o, &b->base, listed);
	b->identified_at = o->now;
	if (one_way && !was_probed(o, listed->node))
		note_probe(o, listed->node);
	else if (one_way && !node_health_verdict(o, listed->node).cause)
		return;
	node_health_failure(o, listed->node, one_way);
}

void udp_health_unanswered(struct outliers *o, const struct report *report)
{
	struct udp_backend *b = get(o, &report->rs);

	if (is_news(o, b))
		tell_node(o, b, &report->vs);
	enter(o, b, UNANSWERED);
}

void udp_health_reply(struct outliers *o, const struct rs_key *from)
{
	struct udp_backend *b = get(o, from);

	b->replied_at = b->base.entered_at = o->now;
	enter(o, b, IDLE);
	node_health_success(o, b->base.id.node);
}

void udp_health_run(struct outliers *o)
{
	struct udp_backend *b;

	forget_probes(o);
	MAP_EACH(&o->udp, b) {
		const int64_t period_ms = mono_set(b->replied_at) ? PROBE_PERIOD_MS : ONE_WAY_PERIOD_MS;
		struct ejected verdict = { 0 };

		if (b->state == UNANSWERED && o->failing_nodes.n)
			verdict = node_health_verdict(o, b->base.id.node);
		verdict.unproven = false;
		if (verdict.cause || b->base.verdict.cause)
			outlier_publish(o, &b->base, verdict);
		if (verdict.cause && !verdict.on_trial)
			continue;
		if (b->state != IDLE && outliers_elapsed(o, b->base.entered_at, period_ms))
			enter(o, b, IDLE);
		else if (b->state == IDLE && outliers_elapsed(o, b->base.entered_at, REPORT_BACKEND_MS))
			outlier_drop(&o->udp, &b->base);
	}
}
