/* Answers requests from the reconciler's state. Each answer is made when it is asked for, except those to probes. */
#include "daemon/listeners.h"

#include "check/checker.h"
#include "core/status/trace.h"
#include "daemon/connection_sync.h"
#include "daemon/problem_sources.h"
#include "daemon/rollouts.h"
#include "http/probe_thread.h"
#include "kernel/linux/linux.h"
#include "kernel/ipvs/table_size.h"
#include "kernel/ipvs/totals.h"
#include "http/server.h"
#include "options/configz.h"
#include "serve/status_json.h"
#include "reconcile/reconcile.h"
#include "serve/control.h"
#include "serve/service_health.h"
#include "serve/routes.h"
#include "source/source.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>
#include <string.h>

struct listeners {
	struct listeners_options options;
	struct control *control;
	struct probe_thread *probes;
	struct service_health *health;
	struct web *web;
	uint64_t health_version; /* the version that load balancers have */
	bool healthy;
};

/* The kind of object whose last update is the oldest decides. */
static int64_t heard(const struct listeners *l, int64_t now_ms)
{
	struct view_source source;
	int64_t longest_ms = 0;

	l->options.source->v->state(l->options.source, &source);
	for (size_t i = 0; i < source.n_kinds; i++) {
		if (source.kinds[i].heard_ms < 0)
			return 0;
		longest_ms = source.kinds[i].heard_ms > longest_ms ? source.kinds[i].heard_ms : longest_ms;
	}
	return now_ms - (source.trouble_ms > longest_ms ? source.trouble_ms : longest_ms);
}

static void on_health(void *ctx, struct health_status *ret)
{
	const struct reconcile *r = ((const struct listeners *)ctx)->options.reconcile;
	struct mono done = reconcile_done_at(r);
	int64_t now_ms = wall_ms();

	*ret = (struct health_status){
		.healthy = reconcile_healthy(r),
		.eligible = reconcile_eligible(r),
		.updated_ms = mono_set(done) ? now_ms - (mono_now().ms - done.ms) : -1,
		.heard_ms = heard(ctx, now_ms),
		.families = { true, true }, /* one pass serves both */
	};
}

static int on_probe(void *ctx, bool ready, struct err *err)
{
	const struct listeners_options *o = &((const struct listeners *)ctx)->options;
	struct view_source source;

	if (!reconcile_healthy(o->reconcile))
		return err_set(err, -EAGAIN, "changes have not reached the kernel for over a minute: `sluice status` says why");
	if (!ready || mono_set(reconcile_done_at(o->reconcile)))
		return 0;
	o->source->v->state(o->source, &source);
	return err_set(err, -EAGAIN, "does not serve yet: %s", source.trouble ? source.trouble : "it is still starting");
}

static void on_metrics(void *ctx, struct metrics *ret)
{
	const struct listeners_options *o = &((const struct listeners *)ctx)->options;

	reconcile_measure(o->reconcile, ret->each_service ? (size_t)o->config->metrics_per_service : 0, ret);
	totals_read("/proc", &ret->totals);
	if (!ret->totals.frozen)
		reconcile_traffic(o->reconcile, ret);
	_Static_assert(ARRAY_SIZE(ret->checked) == CHECKED_STATES, "a metric has another number of states");
	checker_count(o->checker, ret->checked);
	ret->waits = rollouts_counts(o->rollouts);
	ret->second_tries = kernel_linux_second_tries(o->kernel);
	ret->buckets = table_size_buckets();
	ret->failed_inserts = o->problem_sources->inserts.total;
	ret->netlink_retries = kernel_linux_retries(o->kernel);
	o->source->v->state(o->source, &ret->source);
}

static void add_source(const struct source *source, struct view *view)
{
	source->v->state(source, &view->source);
	view->source.trouble = arena_strdup(view->arena, view->source.trouble); /* it may be over before the view is sent */
	view->source.name = arena_strdup(view->arena, view->source.name); /* a missing directory may turn out to be a file */
}

static struct view *on_view(void *ctx, const struct view_query *ask)
{
	struct listeners *l = ctx;
	struct ipvs_totals totals = { 0 };
	struct view *view;

	problem_sources_refresh(l->options.problem_sources, ask);
	view = reconcile_view(l->options.reconcile, ask);
	checker_view(l->options.checker, view);
	rollouts_view(l->options.rollouts, view);
	add_source(l->options.source, view);
	view->source.reading |= l->options.config->manifests && reconcile_problems_lag(l->options.reconcile);
	connection_sync_view(&l->options.config->cluster.sync, l->options.kernel, view);
	if (ask->trace)
		problem_sources_trace(l->options.problem_sources, &ask->trace->client, view);
	totals_read("/proc", &totals);
	view->second_tries = kernel_linux_second_tries(l->options.kernel);
	view->totals_frozen = totals.frozen;
	return view;
}

static int on_order(void *ctx, const struct drain_order *order, size_t *ret_n, struct err *err)
{
	const struct listeners *l = ctx;

	l->options.wake(l->options.ctx);
	return reconcile_order(l->options.reconcile, order, ret_n, err);
}

static void on_reload(void *ctx)
{
	const struct listeners *l = ctx;

	l->options.reload(l->options.ctx);
}

static bool on_more(void *ctx, struct MHD_Connection *connection, const char *path, enum MHD_Result *ret)
{
	return rollouts_answer(((const struct listeners *)ctx)->options.rollouts, connection, path, LISTENER_HEALTH, ret);
}

static bool on_operator(void *ctx, struct MHD_Connection *connection, const char *path, enum MHD_Result *ret)
{
	const struct listeners_options *o = &((const struct listeners *)ctx)->options;
	struct text body = { 0 };

	if (strcmp(path, FLAGS_PATH) != 0)
		return rollouts_answer(o->rollouts, connection, path, LISTENER_CONTROL, ret);
	status_add_json(&body, JSON_COMPACT, config_flags_json(o->config));
	*ret = http_answer(connection, MHD_HTTP_OK, "application/json", &body, NULL);
	return true;
}

static char *on_config(void *ctx)
{
	return configz_text(((const struct listeners *)ctx)->options.config);
}

static void set_service_health(struct listeners *l)
{
	struct health_state state;

	reconcile_health(l->options.reconcile, &state);
	if (l->options.ports == PORTS_NONE)
		state.list.n = 0;
	service_health_set(l->health, &state);
	free(state.list.v);
}

void listeners_update(struct listeners *l)
{
	uint64_t version = reconcile_health_version(l->options.reconcile);
	bool healthy = reconcile_healthy(l->options.reconcile);

	web_update(l->web);
	if (version == l->health_version && healthy == l->healthy)
		return;
	l->health_version = version;
	l->healthy = healthy;
	set_service_health(l);
}

static struct web_ports web_closed_of(const struct listeners_options *o)
{
	const bool keeps_health = o->ports == PORTS_ALL || (o->ports == PORTS_BUT_ONE && o->config->metrics_at.port);

	return (struct web_ports){ .health = !keeps_health, .metrics = o->ports != PORTS_ALL };
}

void listeners_set_ports(struct listeners *l, enum listeners_ports ports)
{
	l->options.ports = ports;
	web_close_ports(l->web, web_closed_of(&l->options));
	set_service_health(l);
}

int listeners_open(struct uv_loop_s *loop, const struct listeners_options *options, struct listeners **ret, struct err *err)
{
	const struct config *config = options->config;
	CLEANUP(free_p) char *socket = xfmt("%s/%s", config->run_dir, CONTROL_SOCKET);
	struct listeners *l = xzalloc(sizeof(*l));
	const struct web_callbacks callbacks = {
		.ctx = l, .node = options->node, .health = on_health, .metrics = on_metrics, .view = on_view, .config = on_config,
		.more = on_more,
	};
	struct web_options web = {
		.health = config->healthz_at.port ? &config->healthz_at : NULL,
		.metrics = config->metrics_at.port ? &config->metrics_at : NULL,
		.held = ROLLOUT_CLIENTS,
		.hard_fail = config->bind_hard_fail,
		.closed = web_closed_of(options),
	};
	int r;

	*l = (struct listeners){ .options = *options, .healthy = true };
	r = probe_thread_start(loop, PROBE_HUNG_MS, &l->probes, err);
	web.thread = l->probes;
	if (r == 0)
		r = service_health_new(loop, l->probes, &l->health, err);
	options->problem_sources->service_health = l->health;
	if (r == 0)
		r = control_start(loop, socket,
				  &(struct control_callbacks){ l, on_view, on_order, on_operator, on_reload, on_probe },
				  &l->control, err);
	if (r == 0)
		r = web_open(loop, &web, &callbacks, &l->web, err);
	options->problem_sources->web = l->web;
	if (r < 0)
		listeners_close(l);
	else
		*ret = l;
	return r;
}

int listeners_restore(struct listeners *l, struct err *err)
{
	return control_restore(l->control, err);
}

void listeners_close(struct listeners *l)
{
	if (!l)
		return;
	control_stop(l->control);
	web_close(l->web);
	l->options.problem_sources->service_health = NULL;
	l->options.problem_sources->web = NULL;
	service_health_free(l->health);
	probe_thread_stop(l->probes);
	free(l);
}
