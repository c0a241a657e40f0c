/* Two proxies undo each other's work, and kube-proxy never yields. So sluice does. */
#include "daemon/tenure.h"

#include "base/log.h"
#include "daemon/run.h"
#include "kernel/inspect/kube_proxy.h"

#define LOOK_MS 5000 /* a look reads a link of each process */

static void on_look(uv_timer_t *timer)
{
	struct tenure *tenure = timer->data;
	struct host_info host = { 0 };

	kube_proxy_find_program(&host);
	tenure->proxy = host.kube_proxy.pid;
	if (tenure->proxy)
		tenure->wake(tenure->ctx);
}

void tenure_start(struct tenure *tenure, uv_loop_t *loop, void (*wake)(void *ctx), void *ctx)
{
	*tenure = (struct tenure){ .wake = wake, .ctx = ctx };
	(void)uv_timer_init(loop, &tenure->timer);
	tenure->timer.data = tenure;
	(void)uv_timer_start(&tenure->timer, on_look, LOOK_MS, LOOK_MS);
}

bool tenure_ends(struct tenure *tenure, const struct node *self)
{
	if (tenure->wake && self && self->back) {
		log_info("stop label=" NODE_LABEL_BACK ": the node is handed back to kube-proxy");
		tenure->end = DAEMON_HANDED_BACK;
	} else if (tenure->proxy) {
		log_error("kube-proxy has started beside sluice (process %d), and gets the node: "
			  "`kubectl sluice take-over` replaces it again", tenure->proxy);
		tenure->end = DAEMON_DISPLACED;
	}
	return tenure->end != 0;
}

void tenure_stop(struct tenure *tenure)
{
	if (tenure->wake)
		uv_close((uv_handle_t *)&tenure->timer, NULL);
}
