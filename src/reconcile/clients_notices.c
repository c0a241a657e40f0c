/* Tells clients that their connection was cut. core/drain/notices says when. */
#include "reconcile/pass.h"

#define FILTERED_MAX 4 /* up to this many servers are listed one by one; more in one walk of the whole table */

static bool has_clients(struct reconcile *r, const struct op *op)
{
	const struct seen_vs *vs = op->kind == OP_RS_DEL && op->vs.proto == PROTO_TCP ? observed_vs(&r->observed, &op->vs) : NULL;
	const struct seen_rs *rs = vs ? seen_rs_find(vs, &op->rs) : NULL;

	if (!rs || forwarding_is_direct(&rs->attrs.forwarding))
		return false;
	if (!rs->drain->on || !rs->drain->counted)
		return true;
	return rs->drain->verdict != DRAIN_DELETE && rs->active + rs->inactive > 0;
}

struct cut {
	struct vs_key vs;
	struct rs_key rs;
	struct notice_list *list;
};
struct cuts {
	struct cut v[KERNEL_OPS_MAX]; /* sorted */
	size_t n;
};

static int cut_order(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct vs_key) + sizeof(struct rs_key));
}

static void add_if_cut(void *ctx, const struct connection *c)
{
	const struct cuts *cuts = ctx;
	const struct cut *cut = bsearch(&(struct cut){ c->vs, c->rs, NULL }, cuts->v, cuts->n, sizeof(*cut), cut_order);

	if (cut)
		*vec_push(&cut->list->rows) = (struct notice){ *c, false };
}

static void list_one(struct reconcile *r, const struct cut *cut)
{
	CLEANUP(kernel_flows_fini) struct kernel_flows flows = { 0 };
	struct err err;

	if (r->kernel->v->list_flows(r->kernel, &cut->vs, &cut->rs, SIZE_MAX, &flows, &err) < 0)
		return;
	for (size_t i = 0; i < flows.rows.n; i++)
		if (flow_is_open(&flows.rows.v[i]))
			*vec_push(&cut->list->rows) = (struct notice){ { cut->vs, cut->rs, flows.rows.v[i] }, false };
}

void notices_list(struct reconcile *r, const struct op *ops, size_t n, struct notice_list *ret)
{
	struct wire *wire = r->options.wire;
	struct cuts cuts;

	cuts.n = 0;
	for (size_t i = 0; i < n; i++) {
		ret[i] = (struct notice_list){ 0 };
		if (wire && has_clients(r, &ops[i]))
			cuts.v[cuts.n++] = (struct cut){ ops[i].vs, rs_first(&ops[i].rs), &ret[i] };
	}
	if (cuts.n > FILTERED_MAX) {
		sort_rows(cuts.v, cuts.n, sizeof(*cuts.v), cut_order);
		wire->v->list(wire, add_if_cut, &cuts);
		return;
	}
	for (size_t i = 0; i < cuts.n; i++)
		list_one(r, &cuts.v[i]);
}

uint32_t notices_queue(struct reconcile *r, const struct op *op, bool done, struct notice_list *list)
{
	const bool lives = op->why != CAUSE_DRAIN_ENDED || op->outcome == OUTCOME_LIMIT || op->outcome == OUTCOME_SERVICE_GONE;

	if (!done)
		list->rows.n = 0;
	return (uint32_t)notices_add(&r->clients.notices, list, lives ? NOTICE_CUT_LIVE : NOTICE_CUT, pass_now(r));
}

void notices_queue_expiring(struct reconcile *r, const struct seen_vs *vs, const struct seen_rs *rs,
			    const struct kernel_flows *flows)
{
	struct notice_list list = { 0 };

	for (size_t i = 0; i < flows->rows.n; i++)
		if (notice_is_expiring(&flows->rows.v[i]))
			*vec_push(&list.rows) = (struct notice){ { vs->key, rs->key, flows->rows.v[i] }, false };
	(void)notices_add(&r->clients.notices, &list, NOTICE_EXPIRING, pass_now(r));
}

/* An entry in conntrack means that IPVS still has the connection, or that the client has a new one. */
static bool send_if_forgotten(struct wire *wire, const struct notice *notice)
{
	return !notice->sent && wire->v->track(wire, &notice->connection) &&
	       wire->v->send(wire, &notice->connection, WIRE_NOTICE);
}

static bool send_cut(struct wire *wire, const struct connection *c, enum notice_cause cause, unsigned round)
{
	const bool tracked = wire->v->track(wire, c);

	if (cause == NOTICE_CUT_LIVE && round == 1)
		(void)wire->v->send(wire, c, WIRE_SERVER_NOTICE);
	return wire->v->send(wire, c, tracked && round == 0 ? WIRE_PLAIN_NOTICE : WIRE_NOTICE);
}

static void send_notice(void *ctx, struct notice *notice, enum notice_cause cause, unsigned round)
{
	struct reconcile *r = ctx;
	struct wire *wire = r->options.wire;
	const bool sent = cause == NOTICE_EXPIRING ? send_if_forgotten(wire, notice) :
						     send_cut(wire, &notice->connection, cause, round);

	r->counters.notified += sent && !notice->sent;
	notice->sent = notice->sent || sent;
}

struct mono notices_step(struct reconcile *r)
{
	return notices_send(&r->clients.notices, send_notice, r, pass_now(r));
}
