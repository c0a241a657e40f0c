/* A burst costs at most one pass more than if its first change waited too. */
#include "source/kube/burst.h"

#include "base/timer.h"

#define BURST_MS 10 /* changes within this time are passed on together … */
#define LONE_MS 50  /* … but one that follows no other within this time need not wait */

static void on_over(uv_timer_t *timer)
{
	struct burst *burst = timer->data;

	if (burst->pass_on(burst->ctx))
		burst->lone_from = mono_after(mono_now(), LONE_MS);
}

/* By now the loop has read what arrived together with the first change. */
static void on_lone(uv_idle_t *idle)
{
	struct burst *burst = idle->data;

	(void)uv_idle_stop(idle);
	if (!model_news_stand_alone(burst->model))
		return;
	(void)uv_timer_stop(&burst->over);
	on_over(&burst->over);
}

void burst_start(struct burst *burst, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &burst->over);
	(void)uv_idle_init(loop, &burst->lone);
	burst->over.data = burst->lone.data = burst;
	burst->lone_from = mono_now();
}

void burst_add(struct burst *burst, bool hurry)
{
	if (!uv_is_active((uv_handle_t *)&burst->over))
		timer_once(&burst->over, on_over, BURST_MS);
	if (hurry && mono_reached(burst->lone_from, mono_now()))
		(void)uv_idle_start(&burst->lone, on_lone);
}

bool burst_is_pending(const struct burst *burst)
{
	return uv_is_active((const uv_handle_t *)&burst->over) || uv_is_active((const uv_handle_t *)&burst->lone);
}

void burst_stop(struct burst *burst)
{
	uv_close((uv_handle_t *)&burst->over, NULL);
	uv_close((uv_handle_t *)&burst->lone, NULL);
}
