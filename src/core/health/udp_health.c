/* The packet filter reports a sample of datagrams and their replies, so healthy backends have an entry too. */
#include "core/health/udp_health.h"

#define ONE_WAY_PERIOD_MS 4000 /* between two probes of the node, for a backend that has never replied */

enum udp_state { IDLE, UNANSWERED };
enum udp_event { REPLY, SILENCE, TIMEOUT };

struct udp_backend {
	struct outlier base;
	enum udp_state state;
	struct vs_key vs; /* of the last datagram without a reply */
	struct mono replied_at;
};
static const struct udp_backend blank = { .replied_at = { -1 } };

static void handle(struct outliers *o, struct udp_backend *b, enum udp_event event)
{
	const enum udp_state next = event == SILENCE ? UNANSWERED : IDLE;

	if (next == b->state)
		return;
	if (next == UNANSWERED) {
		CLEANUP(targets_fini) struct targets pods = o->backends_of(o->ctx, &b->vs);
		const struct target *listed = targets_find(&pods, &b->base.id.at);

		if (listed) {
			outlier_identify(o, &b->base, listed);
			node_health_failure(o, listed->node, !mono_set(b->replied_at));
		}
	}
	b->state = next;
	b->base.entered_at = o->due = o->now;
}

bool udp_health_unanswered(struct outliers *o, const struct report *report)
{
	struct udp_backend *b = outlier_get(&o->udp, &report->rs, &blank, sizeof(blank));

	if (!b)
		return false;
	b->vs = report->vs;
	handle(o, b, SILENCE);
	return true;
}

void udp_health_reply(struct outliers *o, const struct rs_key *from)
{
	struct udp_backend *b = outlier_get(&o->udp, from, &blank, sizeof(blank));

	if (!b)
		return;
	b->replied_at = b->base.entered_at = o->now;
	handle(o, b, REPLY);
	node_health_success(o, b->base.id.node);
}

void udp_health_run(struct outliers *o)
{
	struct udp_backend *b;

	MAP_EACH(&o->udp, b) {
		const int64_t period_ms = mono_set(b->replied_at) ? PROBE_PERIOD_MS : ONE_WAY_PERIOD_MS;
		struct ejected verdict = { 0 };

		if (b->state == UNANSWERED)
			verdict = node_health_verdict(o, b->base.id.node);
		verdict.unproven = false;
		outlier_publish(o, &b->base, verdict);
		b->base.idle = b->state == IDLE;
		if (verdict.cause && !verdict.on_trial)
			continue;
		if (b->state != IDLE && outliers_elapsed(o, b->base.entered_at, period_ms))
			handle(o, b, TIMEOUT);
		else if (b->state == IDLE && outliers_elapsed(o, b->base.entered_at, REPORT_BACKEND_MS))
			outlier_drop(&o->udp, &b->base);
	}
}
