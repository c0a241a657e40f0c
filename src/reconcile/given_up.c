/* With --bind-mode=vrrp, a start removes the addresses that an earlier run has bound. Without a VRRP daemon nothing adds them
 * again, and the director looks like a healthy standby. So each is a problem until it is back, such a daemon has been seen, or
 * no Service uses it. */
#include "reconcile/pass.h"

#define AREA "given up"

const struct ips *reconcile_given_up(const struct reconcile *r)
{
	return &r->given_up;
}

void reconcile_add_given_up(struct reconcile *r, const struct ip *ip)
{
	if (r->options.facts.vrrp && !r->dry)
		ips_set(&r->given_up, ip, true);
}

void given_up_after_op(struct reconcile *r, const struct op *op)
{
	if (op->kind == OP_ADDR_DEL)
		reconcile_add_given_up(r, &op->vs.ip);
}

struct search {
	const struct reconcile *r;
	struct problem_check check;
	struct ips missed; /* by a Service */
};

static void raise_if_missed(void *ctx, const struct wanted_vs *vs, const char *service)
{
	struct search *s = ctx;
	const struct ip *address = wanted_address(vs);
	char ip[IP_TEXT];

	if (!address || !ips_have(&s->r->given_up, address) || ips_have(s->r->facts.now.own, address))
		return;
	*vec_push(&s->missed.list) = *address;
	(void)problem_raise(&s->check, PROBLEM_GIVEN_UP, service, ip_format(address, ip),
			    "sluice has removed the address %s because of --bind-mode=vrrp, and no VRRP daemon runs here", ip);
}

/* A Service that cannot be read may use any of them. */
static void keep_all_that_are_away(struct search *s)
{
	const struct ips *all = &s->r->given_up;

	for (size_t i = 0; i < all->list.n; i++)
		if (!ips_have(s->r->facts.now.own, &all->list.v[i]))
			*vec_push(&s->missed.list) = all->list.v[i];
}

void reconcile_check_given_up(struct reconcile *r)
{
	struct search s = { .r = r };

	if (!r->given_up.list.n || !reconcile_ready(r) || model_has_dirty(r->model))
		return;
	s.check = problems_check(&r->problems, AREA, pass_now(r));
	if (!r->options.runs_vrrp || !r->options.runs_vrrp()) {
		wanted_each(r->wanted, raise_if_missed, &s);
		if (reconcile_in_doubt(r))
			keep_all_that_are_away(&s);
	}
	problems_commit(&s.check);
	ips_sort(&s.missed);
	free(r->given_up.list.v);
	r->given_up = s.missed;
}
