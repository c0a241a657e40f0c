/* Runs the daemon's checker on a loop of its own, and collects one result for each trial. It does not judge them. */
#include "check/once.h"

#include "base/descriptors.h"
#include "base/log.h"
#include "base/timer.h"
#include "check/checker.h"

#include <signal.h>

#define POLL_MS 20
#define SECOND_TRY_MS 1000                     /* after the start, at the earliest */
#define NEVER_MS (INT64_C(1000) * 86400 * 365) /* as an interval: the checker sends only what it is asked for */

struct run {
	struct trials *trials;
	bool *repeated; /* for each trial */
	struct checker *checker;
	struct mono began;
	check_once_fn *goes_on;
	void *ctx;
	uv_timer_t poll;
};

static void ignore_change(void *ctx, const char *service, const struct rs_key *rs, bool failing)
{
}

static void ignore_line(void *ctx, enum log_level level, const char *line)
{
}

static void collect(struct run *run, size_t i, int64_t waited_ms)
{
	struct check_trial *trial = run->trials->list.v[i];
	struct checked_result last;

	if (!checker_result(run->checker, trial->name, &trial->server, &last))
		abort(); /* ask_all() has put it */
	if (last.not_run) {
		trial->result = TRIAL_NOT_RUN;
	} else if (last.state == CHECKED_PASSING) {
		trial->result = TRIAL_PASSED;
	} else if (last.state == CHECKED_UNKNOWN) {
		return;
	} else if (!trial->in_service || run->repeated[i]) {
		trial->result = TRIAL_FAILED;
	} else {
		run->repeated[i] = waited_ms >= SECOND_TRY_MS;
		if (run->repeated[i])
			checker_ask(run->checker, trial->name, &trial->server);
		return;
	}
	trial->answer = xstrdup(last.answer);
	checker_drop(run->checker, trial->name, &trial->server);
}

static void on_poll(uv_timer_t *timer)
{
	struct run *run = timer->data;
	const int64_t waited_ms = mono_now().ms - run->began.ms;
	bool any_open = false;

	for (size_t i = 0; i < run->trials->list.n; i++) {
		if (run->trials->list.v[i]->result == TRIAL_OPEN)
			collect(run, i, waited_ms);
		if (run->trials->list.v[i]->result == TRIAL_OPEN)
			any_open = true;
	}
	if (!any_open || (run->goes_on && !run->goes_on(run->ctx, waited_ms))) {
		checker_stop(run->checker);
		uv_close((uv_handle_t *)timer, NULL);
		return;
	}
	checker_wake(run->checker);
	timer_once(timer, on_poll, POLL_MS);
}

/* Each is a Service of its own to the checker, so that none waits for another. */
static void ask_all(struct run *run)
{
	for (size_t i = 0; i < run->trials->list.n; i++) {
		const struct check_trial *trial = run->trials->list.v[i];
		struct check check = trial->check;

		check.interval_ms = NEVER_MS;
		checker_put(run->checker, trial->name, &check, &trial->server, false);
		checker_ask(run->checker, trial->name, &trial->server);
	}
	checker_wake(run->checker);
}

int check_once(struct trials *trials, check_once_fn *goes_on, void *ctx, struct err *err)
{
	struct run run = { .trials = trials, .began = mono_now(), .goes_on = goes_on, .ctx = ctx };
	sighandler_t on_pipe;
	uv_loop_t loop;
	int r;

	if (!trials->list.n)
		return 0;
	r = uv_loop_init(&loop);
	if (r < 0)
		return err_set(err, r, "cannot try the health checks: %s", uv_strerror(r));
	on_pipe = signal(SIGPIPE, SIG_IGN); /* libcurl may write to a connection that the server has closed */
	log_sink(ignore_line, NULL);
	run.repeated = xzalloc(trials->list.n * sizeof(*run.repeated));
	run.checker = checker_new(&loop, ignore_change, NULL);
	checker_widen(run.checker, descriptors_take_all());
	ask_all(&run);
	(void)uv_timer_init(&loop, &run.poll);
	run.poll.data = &run;
	timer_once(&run.poll, on_poll, POLL_MS);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	checker_free(run.checker);
	(void)uv_loop_close(&loop);
	free(run.repeated);
	log_sink(NULL, NULL);
	(void)signal(SIGPIPE, on_pipe);
	return 0;
}
