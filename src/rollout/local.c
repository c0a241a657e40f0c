/* Looks for all watched backends at once. A look goes through all virtual servers, so it may take 5 % of the time at most. */
#include "rollout/local.h"

#include "base/mem.h"
#include "base/mono.h"
#include "base/timer.h"

#include <utlist.h>
#include <uv.h>

#define SHARE 20 /* one part in 20 is 5 % */

struct local {
	uv_timer_t timer;
	void (*look)(void *ctx, struct backend_state *uses, size_t n);
	void *ctx;
	struct watch *watches, *reached; /* reached: to be told */
	int64_t free_at_us; /* no look before then */
};

static int by_address(const void *a, const void *b)
{
	return rs_cmp(&((const struct backend_state *)a)->at, &((const struct backend_state *)b)->at);
}

/* Two watches may have the same backend. */
static size_t list_uses(const struct local *here, struct backend_state **ret)
{
	VEC(struct backend_state) uses = { 0 };
	const struct watch *watch;
	size_t n = 0;

	DL_FOREACH(here->watches, watch)
		*vec_push(&uses) = (struct backend_state){ .at = watch->at, .awaited = watch->until == CONDITION_DRAINED };
	if (uses.n)
		qsort(uses.v, uses.n, sizeof(*uses.v), by_address);
	for (size_t i = 0; i < uses.n; i++)
		if (!n || by_address(&uses.v[n - 1], &uses.v[i]) != 0)
			uses.v[n++] = uses.v[i];
		else if (uses.v[i].awaited)
			uses.v[n - 1].awaited = true;
	*ret = uses.v;
	return n;
}

/* to: NULL for none. */
static void move(struct watch *watch, struct watch **to)
{
	if (watch->list)
		DL_DELETE(*watch->list, watch);
	if (to)
		DL_APPEND(*to, watch);
	watch->list = to;
}

static void on_timer(uv_timer_t *timer)
{
	struct local *here = timer->data;
	CLEANUP(free_p) struct backend_state *uses = NULL;
	int64_t began = mono_cost_us();
	struct watch *watch, *next;
	size_t n;

	if (!here->watches)
		return;
	n = list_uses(here, &uses);
	here->look(here->ctx, uses, n);
	here->free_at_us = mono_cost_us() + SHARE * (mono_cost_us() - began);
	DL_FOREACH_SAFE(here->watches, watch, next) {
		const struct backend_state key = { .at = watch->at }, *found = bsearch(&key, uses, n, sizeof(key), by_address);

		if (!found)
			continue;
		watch->now = *found;
		if (!backend_state_reached(&watch->now, watch->until, watch->version))
			continue;
		move(watch, &here->reached);
	}
	while ((watch = here->reached)) { /* reached() may end others of this list */
		move(watch, NULL);
		watch->reached(watch);
	}
}

void local_changed(struct local *here)
{
	int64_t now = mono_cost_us();

	if (here->watches && !uv_is_active((uv_handle_t *)&here->timer))
		timer_once(&here->timer, on_timer, (here->free_at_us - now) / 1000);
}

void local_watch(struct local *here, struct watch *watch)
{
	watch->now = (struct backend_state){ .at = watch->at, .unsure = true };
	watch->list = NULL;
	move(watch, &here->watches);
	local_changed(here);
}

void local_unwatch(struct watch *watch)
{
	move(watch, NULL);
}

struct local *local_new(struct uv_loop_s *loop, void (*look)(void *ctx, struct backend_state *uses, size_t n), void *ctx)
{
	struct local *here = xzalloc(sizeof(*here));

	here->look = look;
	here->ctx = ctx;
	(void)uv_timer_init(loop, &here->timer);
	here->timer.data = here;
	return here;
}

static void on_closed(uv_handle_t *handle)
{
	free(handle->data);
}

void local_close(struct local *here)
{
	if (here)
		uv_close((uv_handle_t *)&here->timer, on_closed);
}
