/* Tells drains that a person or a wait wants to know about them. Only then does the observer seek proof that their connections
 * have closed. The functions in query/ start nothing. */
#include "reconcile/pass.h"

void reconcile_watch_drains(struct reconcile *r, const char *service)
{
	const struct seen_rs *rs;

	for (struct seen_vs *vs = r->observed.draining; vs; vs = vs->next_draining) {
		if (!service_is_asked(service, vs->service))
			continue;
		SEEN_EACH_DRAIN(vs, rs)
			if (!rs->drain->by_checks)
				drain_take_interest(rs->drain, INTEREST_VIEW);
	}
}

void reconcile_await_backend(struct reconcile *r, const struct backend *backend, enum condition until)
{
	const enum drain_interest interest = until == CONDITION_DRAINED ? INTEREST_WAIT : INTEREST_VIEW;
	const struct seen_rs *rs;

	for (struct seen_vs *vs = r->observed.draining; vs; vs = vs->next_draining)
		SEEN_EACH_DRAIN(vs, rs)
			if (backend_is(backend, vs->service, &rs->key))
				drain_take_interest(rs->drain, interest);
}

static int by_backend(const void *at, const void *state)
{
	return rs_cmp(at, &((const struct backend_state *)state)->at);
}

static bool is_awaited(struct rs_key at, const struct backend_state *states, size_t n)
{
	const struct backend_state *state = bsearch(&at, states, n, sizeof(*states), by_backend);

	return state && state->awaited;
}

void reconcile_await_backends(struct reconcile *r, const struct backend_state *states, size_t n)
{
	const struct seen_rs *rs;

	for (struct seen_vs *vs = r->observed.draining; vs; vs = vs->next_draining)
		SEEN_EACH_DRAIN(vs, rs)
			if (is_awaited(rs->key, states, n) || is_awaited((struct rs_key){ .ip = rs->key.ip }, states, n))
				drain_take_interest(rs->drain, INTEREST_WAIT);
}
