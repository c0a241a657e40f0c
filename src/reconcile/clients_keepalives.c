/* Sends the rounds of core/drain/keepalives, and notes which keepalives have left. */
#include "reconcile/pass.h"

#define POLL_MS 20
#define LISTEN_MS 10000 /* longer than the time between two rounds: to stop listening blocks for some ms */

/* A backend that is still wanted was not withdrawn by the source. One on this node cannot be dead: its kernel
 * resets what it lacks. */
bool keepalives_allowed(const struct reconcile *r, const struct seen_rs *rs)
{
	return r->options.wire && rs->listed && !rs->drain->wanted && !ips_have(r->facts.now.own, &rs->key.ip);
}

bool keepalives_have_room(const struct reconcile *r)
{
	return r->clients.probes.n + KEEPALIVES_MAX <= WIRE_PROBES_MAX;
}

static void note_sent(struct reconcile *r, const struct connection *c)
{
	const struct seen_vs *vs = observed_vs(&r->observed, &c->vs);
	const struct seen_rs *rs = vs ? seen_rs_find(vs, &c->rs) : NULL;

	if (rs && rs->drain->on)
		keepalives_sent(&rs->drain->dead_backend.keepalives, &c->flow);
}

static void drop_old(struct clients *c, struct mono now)
{
	size_t kept = 0;

	for (size_t i = 0; i < c->probes.n; i++) {
		if (c->probes.v[i].sent || now.ms - c->prompted_at.v[i].ms > KEEPALIVES_WAIT_MS)
			continue;
		c->probes.v[kept] = c->probes.v[i];
		c->prompted_at.v[kept++] = c->prompted_at.v[i];
	}
	c->probes.n = c->prompted_at.n = kept;
}

static void collect(struct reconcile *r)
{
	struct clients *c = &r->clients;

	r->options.wire->v->keep_alive(r->options.wire, c->probes.v, c->probes.n);
	for (size_t i = 0; i < c->probes.n; i++)
		if (c->probes.v[i].sent)
			note_sent(r, &c->probes.v[i].connection);
	drop_old(c, pass_now(r));
}

void keepalives_start(struct reconcile *r, const struct seen_vs *vs, struct seen_rs *rs, const struct kernel_flows *flows)
{
	struct keepalives *k = &rs->drain->dead_backend.keepalives;
	struct wire *wire = r->options.wire;
	struct clients *c = &r->clients;
	size_t chosen[KEEPALIVES_MAX], n;

	if (!keepalives_allowed(r, rs) || !mono_reached(k->next, pass_now(r)) || mono_set(rs->drain->dead_backend.dead_at) ||
	    !keepalives_have_room(r))
		return;
	collect(r); /* before the round begins: it must not take an earlier ACK or keepalive for its own */
	k->once = !r->options.keeps_idle;
	n = keepalives_choose(k, flows->rows.v, flows->rows.n, dead_limit_of(r, vs), pass_now(r), chosen);
	if (!n)
		return;
	for (size_t i = 0; keepalives_mark_all(k) && i < flows->rows.n; i++)
		if (flow_is_open(&flows->rows.v[i]) && !flows->rows.v[i].server_quiet)
			wire->v->mark(wire, &(struct connection){ vs->key, rs->key, flows->rows.v[i] });
	for (size_t i = 0; i < n; i++) {
		*vec_push(&c->probes) = (struct wire_probe){ .connection = { vs->key, rs->key, flows->rows.v[chosen[i]] } };
		*vec_push(&c->prompted_at) = pass_now(r);
	}
	wire->v->listen(wire, c->probes.v, c->probes.n);
	c->listening = true;
	c->listen_until = mono_after(pass_now(r), LISTEN_MS);
	for (size_t i = c->probes.n - n; i < c->probes.n; i++) {
		wire->v->mark(wire, &c->probes.v[i].connection);
		(void)wire->v->send(wire, &c->probes.v[i].connection, WIRE_PROMPT);
	}
	collect(r); /* clients on this node have answered already */
	rs->drain->next_check = mono_min(rs->drain->next_check, mono_after(pass_now(r), DRAIN_PERIOD_MIN_MS));
	r->reads.drains_due = mono_min(r->reads.drains_due, rs->drain->next_check);
}

struct mono keepalives_step(struct reconcile *r)
{
	struct clients *c = &r->clients;

	if (c->probes.n)
		collect(r);
	if (c->probes.n)
		return mono_after(pass_now(r), POLL_MS);
	if (c->listening && mono_reached(c->listen_until, pass_now(r))) {
		r->options.wire->v->listen(r->options.wire, NULL, 0);
		c->listening = false;
	}
	return c->listening ? c->listen_until : MONO_NEVER;
}
