/* Flows that began while another program had removed an address, a route or the filter. conntrack remembers the wrong way that
 * they took, for as long as their clients go on sending. */
#include "reconcile/pass.h"

/* If the journal is of this boot and no address is guarded, the filter was deleted while sluice was stopped. */
void gaps_at_start(struct reconcile *r)
{
	const struct seen_addr *addr;

	if (!r->journal || journal_adopting(r->journal) || r->reads.filter_intact)
		return;
	MAP_EACH(&r->observed.addrs, addr)
		if (addr->guarded)
			return;
	r->gaps.filter = true;
}

/* A new address is bound before its keys are served. */
void gaps_before_op(struct reconcile *r, const struct op *op)
{
	const struct seen_addr *addr = op->kind == OP_ADDR_ADD ? observed_addr(&r->observed, &op->vs.ip) : NULL;

	if (addr && !addr->bound && (addr->pinged || is_anchor(&addr->ip)))
		r->gaps.address = true;
}

void gaps_close(struct reconcile *r)
{
	if ((r->gaps.address || r->gaps.filter) && !r->dry && r->kernel->v->forget_gap)
		r->kernel->v->forget_gap(r->kernel, r->gaps.filter);
	r->gaps = (struct gaps){ 0 };
}
