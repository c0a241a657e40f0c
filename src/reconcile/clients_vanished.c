/* Sweeps conntrack's table for the connections of core/drain/vanished, and ends their entries in IPVS. */
#include "reconcile/pass.h"

#include "core/drain/vanished.h"

#define PAUSE_MS 2 /* between two parts of a sweep */

/* By the counts of the last audit. */
static bool has_connections(const struct reconcile *r)
{
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs)
		for (size_t i = 0; vs->ours && vs->key.proto == PROTO_TCP && i < vs->n_rs; i++)
			if (vs->rs[i].active)
				return true;
	return false;
}

static void judge(void *ctx, const struct connection *c)
{
	struct reconcile *r = ctx;
	const enum vanished_step step = vanished_judge(&c->flow);
	const struct seen_vs *vs = step == VANISHED_NOT ? NULL : observed_vs(&r->observed, &c->vs);
	struct wire *wire = r->options.wire;

	if (!vs || !vs->present || !vs->ours || !seen_rs_find(vs, &c->rs))
		return;
	if (step == VANISHED_PROMPT)
		(void)wire->v->send(wire, c, WIRE_PROMPT);
	else
		r->counters.vanished += wire->v->send(wire, c, WIRE_END);
}

struct mono vanished_step(struct reconcile *r)
{
	struct clients *c = &r->clients;
	int64_t began_us;

	if (!r->options.wire || !r->options.keeps_idle || r->phase != PHASE_RUN)
		return MONO_NEVER;
	if (mono_reached(c->sweep_next, pass_now(r))) {
		began_us = mono_cpu_us();
		if (!c->sweeping)
			c->sweep_cost_us = 0;
		c->sweeping = (c->sweeping || has_connections(r)) && r->options.wire->v->sweep(r->options.wire, judge, r);
		c->sweep_cost_us += mono_cpu_us() - began_us;
		c->sweep_next = mono_after(pass_now(r), c->sweeping ? PAUSE_MS : vanished_period_ms(c->sweep_cost_us));
	}
	return c->sweep_next;
}
