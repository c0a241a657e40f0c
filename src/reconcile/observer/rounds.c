/* A round marks a few connections of a backend, prompts their clients for an ACK, and repeats each ACK as a TCP keepalive. A
 * second later, the marks show whether the backend has answered. The prompts of several rounds go out in one batch.
 *
 * Firewalls take a keepalive for the client's traffic. None can be sent for the node's own clients while the backend's next
 * hop does not answer ARP, and none at all without a route to a load balancer's address.
 * In rare cases a prompt ends the connection of a client whose TCP predates RFC 5961. */
#include "reconcile/observer/watch.h"

#include "base/log.h"

#include <sys/param.h>

#define ROUND_MIN 10    /* connections */
#define WAITING_SHARE 5 /* a fifth of each round tests connections with unacknowledged data */
#define FIRST_PROMPTS 2 /* most backends answer the first round */
#define IDLE_S 2
#define ACK_WAIT_MS 500
#define ANSWER_WAIT_MS 1000
#define POLL_MS 20
#define LISTEN_MS 4000 /* longer than the usual time between two rounds: to stop listening blocks for some ms */
#define RESET_S 10     /* conntrack's timeout after a reset */

void rounds_mark(struct observer *o, const struct connection *c)
{
	for (struct watch *w = watch_first(o, &c->rs); w && !c->flow.server_quiet; w = w->next) {
		struct liveness *l = watch_resolve(o, w);

		if (l && l->state >= LIVENESS_SILENT)
			liveness_answered(l, &w->settings, o->now);
	}
	o->wire->v->mark(o->wire, c);
}

static void choose(struct observer *o, struct watch *w, struct sample *sample, size_t n)
{
	for (size_t i = 0; i < n && i < sample->flows.n; i++) {
		struct connection c = { w->vs, rs_first(&w->rs), sample->flows.v[sample->next++ % sample->flows.n] };

		if (o->wire->v->fetch(o->wire, &c) && flow_is_testable(&c.flow)) {
			rounds_mark(o, &c);
			*vec_push(&w->round) = (struct wire_probe){ .connection = c };
		}
	}
}

/* A live connection among many forgotten ones has to get its turn within the limit. But other backends may need rounds too. */
static size_t round_size(const struct observer *o, const struct watch *w, const struct liveness *l, size_t fetches_left)
{
	if (l->state != LIVENESS_SILENT || !w->settings.tests_all)
		return ROUND_MIN;
	return MAX(ROUND_MIN, fetches_left / o->backends.n);
}

static void begin_round(struct observer *o, struct watch *w, struct liveness *l, size_t size)
{
	const bool first = l->state == LIVENESS_TESTING && !l->rounds;
	size_t prompts = 0;

	w->round_began = o->now;
	choose(o, w, &w->idle, size - size / WAITING_SHARE);
	choose(o, w, &w->waiting, size / WAITING_SHARE);
	if (!w->round.n && w->idle.flows.n + w->waiting.flows.n)
		watch_want(o, &w->vs, &w->rs, JOB_SAMPLE);
	if (l->state == LIVENESS_SILENT ? !watch_may_test(o, w->seen_vs, w->seen_rs) : !w->settings.tests_idle)
		return;
	for (size_t i = 0; i < w->round.n; i++)
		if (!first || (prompts < FIRST_PROMPTS && w->round.v[i].connection.flow.idle_s >= IDLE_S)) {
			*vec_push(&o->batch.probes) = &w->round.v[i];
			prompts++;
		}
	l->prompts += (uint32_t)prompts;
	l->prompted_at = o->now;
}

/* IPVS counts a reset as it counts a prompt. A new sample keeps closed connections from taking the turns of the others. */
static void reset_ignored(struct observer *o, struct watch *w, struct liveness *l)
{
	char vs[VS_TEXT], rs[RS_TEXT];
	size_t n = 0;

	for (size_t i = 0; i < w->round.n; i++)
		if (w->round.v[i].sent && o->wire->v->reset(o->wire, &w->round.v[i]))
			n++;
	if (!n)
		return;
	l->prompts += (uint32_t)n;
	l->prompted_at = o->now;
	o->counters->notified += n;
	watch_want(o, &w->vs, &w->rs, JOB_SAMPLE);
	log_info("service=%s vs=%s rs=%s cut=%zu (resets connections that the backend has ignored for the silence limit)",
		 w->seen_vs->service ? w->seen_vs->service : "unknown", vs_format(&w->vs, vs), rs_format(&w->rs, rs), n);
}

/* A router that has forgotten a client answers its prompt with a reset. The packet filter hides that from IPVS, but a liberal
 * conntrack has believed it by then. After a true reset, IPVS deletes the reopened entry with its own. */
static void end_round(struct observer *o, struct watch *w, struct liveness *l)
{
	bool answered = false, ignored = false;

	for (size_t i = 0; i < w->round.n; i++) {
		struct wire_probe *probe = &w->round.v[i];
		struct connection c = probe->connection;

		if (!o->wire->v->fetch(o->wire, &c)) {
			probe->sent = false; /* its answer would not show */
			continue;
		}
		if (!probe->sent && c.flow.server_quiet && c.flow.tracked_s <= RESET_S)
			o->wire->v->reopen(o->wire, &probe->connection);
		answered = answered || !c.flow.server_quiet;
		ignored = ignored || (l && liveness_is_ignored(l, &c.flow, probe->sent));
	}
	if (l && answered)
		liveness_answered(l, &w->settings, o->now);
	else if (l)
		liveness_round(l, &w->settings, ignored, w->round_began, o->now);
	if (l && (l->state == LIVENESS_MARKING || l->state == LIVENESS_CONFIRMING))
		watch_want(o, &w->vs, &w->rs, l->state == LIVENESS_CONFIRMING && o->notifies ? JOB_MARK | JOB_LIST : JOB_MARK);
	if (l && liveness_resets(l, &w->settings, w->round_began, o->now))
		reset_ignored(o, w, l);
	w->round.n = 0;
	w->round_began = MONO_NEVER;
}

struct mono rounds_advance(struct observer *o, struct watch *w, struct liveness *l, size_t *fetches_left)
{
	const bool tests = l && (l->state == LIVENESS_TESTING || l->state == LIVENESS_SILENT), runs = mono_set(w->round_began);
	const struct mono due = runs ? mono_after(w->round_began, ANSWER_WAIT_MS) : tests ? l->due : MONO_NEVER;

	if (!mono_reached(due, o->now) || *fetches_left < MAX(w->round.n, ROUND_MIN))
		return due;
	if (!runs)
		begin_round(o, w, l, round_size(o, w, l, *fetches_left));
	*fetches_left -= w->round.n;
	if (runs)
		end_round(o, w, tests ? l : NULL);
	return o->now;
}

static void send_prompts(struct observer *o)
{
	o->wire->v->listen(o->wire, o->batch.probes.v, o->batch.probes.n);
	for (size_t i = 0; i < o->batch.probes.n; i++)
		(void)o->wire->v->send(o->wire, &o->batch.probes.v[i]->connection, WIRE_PROMPT);
	o->batch.prompted = o->batch.listening = true;
	o->batch.began = o->now;
}

struct mono rounds_send(struct observer *o)
{
	if (o->batch.prompted) {
		if (o->now.ms - o->batch.began.ms <= ACK_WAIT_MS &&
		    !o->wire->v->keep_alive(o->wire, o->batch.probes.v, o->batch.probes.n))
			return mono_after(o->now, POLL_MS);
		o->wire->v->listen(o->wire, o->batch.probes.v, 0);
		o->batch.probes.n = 0;
		o->batch.prompted = false;
	} else if (o->batch.probes.n) {
		send_prompts(o);
		return o->now; /* clients on this node have answered already */
	} else if (o->batch.listening && o->now.ms - o->batch.began.ms >= LISTEN_MS) {
		o->wire->v->listen(o->wire, NULL, 0);
		o->batch.listening = false;
	}
	return o->batch.listening ? mono_after(o->batch.began, LISTEN_MS) : MONO_NEVER;
}
