/* Answers are read before the reconciler judges, so none that has arrived counts as missing. */
#include "daemon/second_try.h"

#include "base/descriptors.h"
#include "base/timer.h"
#include "check/probe.h"
#include "daemon/checks.h"
#include "kernel/conntrack/reports.h"
#include "kernel/linux/linux.h"
#include "reconcile/health/detectors.h"
#include "source/source.h"

#include <errno.h>
#include <utlist.h>
#include <uv.h>

#define NODE_FRESH_MS 60000 /* for a Node that is gone while its endpoints are still listed */

struct open_probe {
	struct second_try *owner;
	struct plain_probe *probe;
	struct rs_key to;
	struct mono until;
	struct open_probe *prev, *next;
};

struct second_try {
	struct reports reports;
	struct plain_probes *probes;
	struct open_probe *open; /* the oldest first */
	size_t open_max;
	struct checks *checks; /* NULL: not started */
	struct prober prober;
	struct mono ran_at, due; /* the last run, and the next */
	bool failure_reported;   /* since the last */
	uv_poll_t reports_poll, answers_poll;
	uv_timer_t timer;
};

int second_try_open(struct kernel *kernel, struct second_try **ret, struct err *err)
{
	struct second_try *t = xzalloc(sizeof(*t));
	int code = kernel_linux_try_second_try(kernel, err);

	t->open_max = descriptors_of(DESCRIPTORS_SECOND_TRY) / 2; /* the other half may be idle */
	if (!code)
		code = reports_open(&t->reports, err);
	if (!code)
		code = plain_probes_new(t->open_max, &t->probes, err);
	if (code) {
		second_try_free(t);
		return code;
	}
	*ret = t;
	return 0;
}

static void forget(struct second_try *t, struct open_probe *open)
{
	DL_DELETE(t->open, open);
	free(open);
}

static void on_ended(void *ctx, enum probe_end end, const char *text)
{
	struct open_probe *open = ctx;
	static const enum answer answers[] = {
		[PROBE_PASSED] = ANSWER_ACCEPTED, [PROBE_FAILED] = ANSWER_UNREACHABLE, [PROBE_REFUSED] = ANSWER_REFUSED,
		[PROBE_NOT_RUN] = ANSWER_NOT_RUN,
	};

	ejections_probed(open->owner->checks->detectors, &open->to, answers[end]);
	forget(open->owner, open);
}

static bool has_route(void *ctx, const struct rs_key *to)
{
	return probe_can_send(to);
}

static enum answer probe(void *ctx, const struct rs_key *to)
{
	static const struct check tcp = { .kind = CHECK_TCP };
	struct second_try *t = ctx;
	struct open_probe *open;
	bool no_route;

	if (plain_probes_open(t->probes) >= t->open_max)
		return ANSWER_NOT_RUN;
	open = xzalloc(sizeof(*open));
	*open = (struct open_probe){ .owner = t, .to = *to, .until = mono_after(mono_now(), PROBE_LIFE_MS) };
	open->probe = plain_probe_new(t->probes, &tcp, to, NULL, on_ended, open, NULL);
	if (open->probe) {
		DL_APPEND(t->open, open);
		return ANSWER_NONE;
	}
	no_route = errno == ENETUNREACH || errno == EHOSTUNREACH || errno == EINVAL; /* the last: a blackhole route */
	free(open);
	return no_route ? ANSWER_NO_ROUTE : ANSWER_NOT_RUN;
}

/* until MONO_NEVER: all. */
static void cancel_probes(struct second_try *t, struct mono until)
{
	struct open_probe *open, *next;

	DL_FOREACH_SAFE(t->open, open, next) {
		if (mono_set(until) && !mono_reached(open->until, until))
			break;
		plain_probe_cancel(open->probe);
		forget(t, open);
	}
}

static void take_report(void *ctx, const struct report *report)
{
	struct second_try *t = ctx;

	if (report->sign != SIGN_SENT && report->sign != SIGN_HEARD && report->sign != SIGN_SERVED)
		t->failure_reported = true;
	checks_report(t->checks, report);
	ejections_report(t->checks->detectors, report, &t->prober);
}

static void on_timer(uv_timer_t *timer);

static void run_by(struct second_try *t, struct mono due)
{
	if (mono_min(t->due, due).ms == t->due.ms)
		return;
	t->due = due;
	timer_once(&t->timer, on_timer, due.ms - mono_now().ms);
}

static void run(struct second_try *t)
{
	struct mono due;
	bool changed;

	reports_read(&t->reports, take_report, t);
	t->failure_reported = false;
	t->ran_at = mono_now();
	plain_probes_read(t->probes);
	cancel_probes(t, mono_now());
	due = ejections_run(t->checks->detectors, &t->prober, &changed);
	if (changed)
		t->checks->wake(t->checks->ctx);
	if (plain_probes_ready(t->probes))
		due = mono_now();
	if (t->open)
		due = mono_min(due, t->open->until);
	(void)uv_timer_stop(&t->timer);
	t->due = MONO_NEVER;
	run_by(t, due);
}

static void on_timer(uv_timer_t *timer)
{
	run(timer->data);
}

static void on_answers(uv_poll_t *poll, int status, int events)
{
	run(poll->data);
}

/* A run visits each backend that has a state, which is too much for each sample. */
static void on_reports(uv_poll_t *poll, int status, int events)
{
	struct second_try *t = poll->data;
	const struct mono tick = mono_after(t->ran_at, SAMPLE_TICK_MS);

	reports_read(&t->reports, take_report, t);
	if (t->failure_reported || mono_reached(tick, mono_now()))
		run(t);
	else
		run_by(t, tick);
}

void second_try_update(struct second_try *t)
{
	if (t && ejections_want_run(t->checks->detectors))
		run_by(t, mono_now());
}

static void find_node(void *ctx, const char *name)
{
	struct source *source = ctx;

	(void)source->v->has_node(source, name, mono_after(mono_now(), -NODE_FRESH_MS));
}

void second_try_start(struct second_try *t, uv_loop_t *loop, struct checks *checks, struct source *source)
{
	if (!t)
		return;
	t->checks = checks;
	t->due = MONO_NEVER;
	checks->detectors->find_node = source->v->has_node ? find_node : NULL;
	checks->detectors->find_node_ctx = source;
	t->prober = (struct prober){ probe, has_route, t };
	(void)uv_timer_init(loop, &t->timer);
	(void)uv_poll_init(loop, &t->reports_poll, t->reports.nl.fd);
	(void)uv_poll_init(loop, &t->answers_poll, plain_probes_fd(t->probes));
	t->timer.data = t->reports_poll.data = t->answers_poll.data = t;
	(void)uv_poll_start(&t->reports_poll, UV_READABLE, on_reports);
	(void)uv_poll_start(&t->answers_poll, UV_READABLE, on_answers);
}

void second_try_stop(struct second_try *t)
{
	if (!t || !t->checks)
		return;
	cancel_probes(t, MONO_NEVER);
	uv_close((uv_handle_t *)&t->timer, NULL);
	uv_close((uv_handle_t *)&t->reports_poll, NULL);
	uv_close((uv_handle_t *)&t->answers_poll, NULL);
}

void second_try_free(struct second_try *t)
{
	if (!t)
		return;
	plain_probes_free(t->probes);
	reports_close(&t->reports);
	free(t);
}
