/* Tells the kernel why each service address is local: see use_addrs() in kernel/kernel.h. Tells the daemon which are bound. */
#include "reconcile/pass.h"

struct uses {
	VEC(struct kernel_use) rows;
};

/* A node port does not count: it ends when the node loses the address. */
static const struct wanted_vs *wanted_at(const struct reconcile *r, const struct seen_addr *addr)
{
	const struct seen_vs *vs;

	DL_FOREACH2(addr->vss, vs, next_on_ip) {
		const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, NULL);

		if (w && !w->is_node_port)
			return w;
	}
	return NULL;
}

static bool awaits_steering(const struct reconcile *r, const struct seen_addr *addr)
{
	const struct seen_vs *vs;

	DL_FOREACH2(addr->vss, vs, next_on_ip) {
		const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, NULL);

		if (w && w->steered && !seen_vs_steered(vs) && (vs->ours || !vs->present))
			return true;
	}
	return false;
}

static void add_use(const struct reconcile *r, const struct seen_addr *addr, struct uses *ret)
{
	const struct wanted_vs *w = wanted_at(r, addr);
	enum address_use use = addr->bound && addr->ours ? USE_OURS : USE_NONE;

	if (!addr->ip.family || is_anchor(&addr->ip))
		return;
	if (w && !addr->bound && (!w->by_key || awaits_steering(r, addr)))
		return; /* if another process has just removed it, its route has to stay until it is bound or steered */
	if (w && w->role == ROLE_NONE && !w->steered && (w->by_key || !addr->ours)) /* a standby must not keep the address */
		use = USE_BORROWED;
	*vec_push(&ret->rows) = (struct kernel_use){ addr->ip, use };
}

static void tell(const struct reconcile *r, struct uses *uses)
{
	if (uses->rows.n)
		r->kernel->v->use_addrs(r->kernel, uses->rows.v, uses->rows.n);
	free(uses->rows.v);
}

void address_use_before_plan(const struct reconcile *r)
{
	struct uses uses = { 0 };

	if (r->dry || !r->kernel->v->use_addrs)
		return;
	for (const struct seen_addr *addr = r->observed.dirty_addrs; addr; addr = addr->next_dirty)
		add_use(r, addr, &uses);
	tell(r, &uses);
}

void address_use_after(const struct reconcile *r, const struct op *ops, size_t n)
{
	struct uses uses = { 0 };

	if (!r->kernel->v->use_addrs || (ops[0].kind != OP_ADDR_ADD && ops[0].kind != OP_ADDR_DEL))
		return;
	for (size_t i = 0; i < n; i++) {
		const struct seen_addr *addr = observed_addr(&r->observed, &ops[i].vs.ip);

		if (addr)
			add_use(r, addr, &uses);
	}
	tell(r, &uses);
}

void reconcile_note_bindings(struct reconcile *r)
{
	r->observed.notes_bindings = true;
}

bool reconcile_take_bindings(struct reconcile *r, void (*take)(void *ctx, const struct ip *ip, bool bound), void *ctx)
{
	struct observed *o = &r->observed;

	if (!o->bindings.n || !reconcile_ready(r))
		return false;
	for (size_t i = 0; i < o->bindings.n; i++) {
		const struct seen_addr *addr = observed_addr(o, &o->bindings.v[i]);

		take(ctx, &o->bindings.v[i], addr && addr->bound && addr->ours);
	}
	o->bindings.n = 0;
	return true;
}
