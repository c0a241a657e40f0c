/* Keeps a connection in IPVS while its client has closed its side, and waits for the result. The packet filter notes them for an
 * hour (kernel/filter/closing.c). */
#include "reconcile/observer/watch.h"

#define PERIOD_MS 15000 /* IPVS_CLOSE_WAIT_S has room for a round that only asks a probe, and for a restart */
#define SLICE 200       /* connections in one step */

static void note(void *ctx, const struct connection *c)
{
	struct observer *o = ctx;

	*vec_push(&o->half_closed.left) = *c;
}

/* Neither a dead server, nor a client that has gone, may hold a drain for that hour. So the server's machine has to answer
 * a probe, and the client's own ACK renews the connection, unless a firewall here drops the request for it. */
static void renew_with_care(struct observer *o, const struct connection *c, struct seen_rs *rs)
{
	observed_ask_probe(o->observed, rs->drain, c->rs.port);
	if (drain_has_answered(rs->drain, 2 * PERIOD_MS, o->now) && !o->wire->v->send(o->wire, c, WIRE_NOTICE))
		(void)o->wire->v->send(o->wire, c, WIRE_RENEWAL);
}

/* A policy may block probes and requests for an ACK, and Kubernetes soon takes a dead pod off its list. So silence ends nothing.
 * A client that has closed its socket answers with a reset, which conntrack believes while a connection closes (not on 5.10).
 * A firewall may answer so too, so the request waits until IPVS alone would have given up. */
static void renew_until_reset(struct observer *o, const struct connection *c)
{
	(void)o->wire->v->send(o->wire, c, WIRE_RENEWAL);
	if (c->flow.idle_s >= IPVS_CLOSE_WAIT_S)
		(void)o->wire->v->send(o->wire, c, WIRE_NOTICE);
}

static bool is_listed_pod(const struct observer *o, const struct connection *c, const struct seen_rs *rs)
{
	return !o->facts->from_files && scan_may_be_listed(o, observed_vs(o->observed, &c->vs), rs);
}

static void renew(struct observer *o, struct connection *c)
{
	struct seen_rs *rs;

	if (!o->wire->v->fetch(o->wire, c) || !c->flow.client_ended)
		return;
	rs = c->flow.state == FLOW_CLOSE_WAIT ? renewal_server_of(o, c) : NULL;
	if (!rs)
		return;
	if (!rs->drain->on)
		(void)o->wire->v->send(o->wire, c, WIRE_RENEWAL);
	else if (is_listed_pod(o, c, rs))
		renew_until_reset(o, c);
	else
		renew_with_care(o, c, rs);
}

struct mono half_closed_advance(struct observer *o)
{
	if (!o->notifies)
		return MONO_NEVER;
	if (!o->half_closed.left.n && mono_reached(o->half_closed.due, o->now)) {
		o->half_closed.due = mono_after(o->now, PERIOD_MS);
		o->wire->v->list_half_closed(o->wire, note, o);
	}
	for (int i = 0; i < SLICE && o->half_closed.left.n; i++)
		renew(o, &o->half_closed.left.v[--o->half_closed.left.n]);
	return o->half_closed.left.n ? o->now : o->half_closed.due;
}
