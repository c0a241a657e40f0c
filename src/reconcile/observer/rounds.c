/* A round marks a few connections of a backend, prompts their clients for an ACK, and repeats each ACK as a TCP keepalive. A
 * second later, the marks show whether the backend has answered. The prompts of several rounds go out in one batch.
 *
 * Firewalls take a keepalive for the client's traffic. None can be sent for the node's own clients while the backend's next
 * hop does not answer ARP. In rare cases a prompt ends the connection of a client whose TCP predates RFC 5961. */
#include "reconcile/observer/watch.h"

#include <sys/param.h>

#define ROUND_IDLE 8 /* connections from each sample */
#define ROUND_WAITING 2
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

/* Takes at most n connections from the list, which a walk makes once in each silence. */
static void choose_untested(struct observer *o, struct watch *w, struct liveness *l, size_t n)
{
	const size_t listed = w->untested.n, first = listed - MIN(listed, n);

	if (!liveness_was_silent_at(l, w->untested_at)) {
		if (mono_set(liveness_silent_since(l)) && !(w->gets & JOB_EACH))
			watch_want(o, &w->vs, &w->rs, JOB_EACH);
		return;
	}
	w->untested.n = first;
	for (size_t i = first; i < listed; i++) {
		struct connection c = { w->vs, rs_first(&w->rs), w->untested.v[i] };

		if (!o->wire->v->fetch(o->wire, &c))
			continue;
		if (flow_is_testable(&c.flow)) {
			rounds_mark(o, &c);
			*vec_push(&w->round) = (struct wire_probe){ .connection = c };
		} else if (flow_awaits_server(&c.flow)) {
			*vec_push(&w->untested) = c.flow;
		}
	}
}

/* fetches: at most so many. */
static void begin_round(struct observer *o, struct watch *w, struct liveness *l, size_t fetches)
{
	const bool first = l->state == LIVENESS_TESTING && !l->rounds;
	size_t prompts = 0;

	w->round_began = o->now;
	if (l->state == LIVENESS_SILENT && w->settings.tests_each)
		choose_untested(o, w, l, fetches);
	w->round_of_untested = w->round.n > 0;
	if (!w->round_of_untested) {
		choose(o, w, &w->idle, ROUND_IDLE);
		choose(o, w, &w->waiting, ROUND_WAITING);
	}
	if (!w->round.n && w->idle.flows.n + w->waiting.flows.n)
		watch_want(o, &w->vs, &w->rs, JOB_SAMPLE);
	if (l->state == LIVENESS_SILENT ? !watch_may_prompt(o, w->seen_rs) : !w->settings.tests_idle)
		return;
	for (size_t i = 0; i < w->round.n; i++)
		if (!first || (prompts < FIRST_PROMPTS && w->round.v[i].connection.flow.idle_s >= IDLE_S)) {
			*vec_push(&o->batch.probes) = &w->round.v[i];
			prompts++;
		}
	l->prompts += (uint32_t)prompts;
	l->prompted_at = o->now;
}

/* A router that has forgotten a client answers its prompt with a reset. The packet filter hides that from IPVS, but a liberal
 * conntrack has believed it by then. After a true reset, IPVS deletes the reopened entry with its own. */
static void end_round(struct observer *o, struct watch *w, struct liveness *l)
{
	bool answered = false, ignored = false;

	for (const struct wire_probe *probe = w->round.v; w->round.n; w->round.n--, probe++) {
		struct connection c = probe->connection;

		if (!o->wire->v->fetch(o->wire, &c))
			continue;
		if (!probe->sent && c.flow.server_quiet && c.flow.tracked_s <= RESET_S)
			o->wire->v->reopen(o->wire, &probe->connection);
		answered = answered || !c.flow.server_quiet;
		if (l && liveness_is_ignored(l, &c.flow, probe->sent))
			ignored = true;
		else if (w->round_of_untested)
			*vec_push(&w->untested) = c.flow;
	}
	if (l && !w->untested.n)
		l->tested_at = w->untested_at;
	if (l && answered)
		liveness_answered(l, &w->settings, o->now);
	else if (l)
		liveness_round(l, &w->settings, ignored, w->round_began, o->now);
	if (l && (l->state == LIVENESS_MARKING || l->state == LIVENESS_CONFIRMING))
		watch_want(o, &w->vs, &w->rs, l->state == LIVENESS_CONFIRMING && o->notifies ? JOB_MARK | JOB_LIST : JOB_MARK);
	w->round_began = MONO_NEVER;
}

struct mono rounds_advance(struct observer *o, struct watch *w, struct liveness *l, size_t *fetches_left)
{
	const bool tests = l && (l->state == LIVENESS_TESTING || l->state == LIVENESS_SILENT), runs = mono_set(w->round_began);
	const struct mono due = runs ? mono_after(w->round_began, ANSWER_WAIT_MS) : tests ? l->due : MONO_NEVER;

	if (!mono_reached(due, o->now) || *fetches_left < MAX(w->round.n, ROUND_IDLE + ROUND_WAITING))
		return due;
	if (!runs)
		begin_round(o, w, l, *fetches_left);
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
