/* Adds the results of health checks to the daemon's answers. */
#include "check/checker.h"

#include "core/status/comeback.h"
#include "core/status/trace.h"
#include "core/status/view.h"

static const struct view_check *view_of(const struct checker *checker, struct arena *arena, const char *service,
					const struct rs_key *rs)
{
	struct checked_result last;
	struct view_check *check;

	if (!checker_result(checker, service, rs, &last))
		return NULL;
	check = arena_alloc(arena, sizeof(*check));
	*check = (struct view_check){
		.kind = check_word(last.check->kind),
		.state = checked_state_word(last.state),
		.answer = arena_strdup(arena, last.answer),
		.since_ms = mono_now().ms - last.since.ms,
		.contradicted = last.contradicted,
	};
	return check;
}

/* The implied check says nothing about UDP or SCTP at the same port. */
static const struct view_check *view_in(const struct checker *checker, struct arena *arena, const char *service,
					const struct vs_key *vs, const struct rs_key *rs)
{
	struct checked_result last;

	if (vs->proto != PROTO_TCP && !vs_mark(vs) && checker_result(checker, service, rs, &last) && last.check->implied)
		return NULL;
	return view_of(checker, arena, service, rs);
}

/* One failed check is no verdict yet, but the first line must not hide it. */
static void warn_of_failed_check(struct view *view)
{
	char at[RS_TEXT];

	for (size_t i = 0; i < view->n_vss; i++)
		for (size_t j = 0; j < view->vss[i].n_rs; j++) {
			const struct view_rs *rs = &view->vss[i].rs[j];

			if (rs->standing.kind == STANDING_SERVES && rs->check && rs->check->contradicted) {
				view_warn(view, "%s failed its last health check", rs_format(&rs->key, at));
				return;
			}
		}
}

static void warn_in_trace(const struct checker *checker, struct arena *arena, struct trace *trace)
{
	for (const struct rs_key *rs = trace->remote; rs && rs < trace->remote + trace->n_remote; rs++) {
		struct checked_result last;

		if (checker_result(checker, trace->service, rs, &last) && last.state != CHECKED_FAILING && last.contradicted) {
			const struct view_rs row = { .key = *rs, .check = view_of(checker, arena, trace->service, rs) };

			trace_warn_of_check(trace, &row, arena);
			return;
		}
	}
}

void checker_view(const struct checker *checker, struct view *view)
{
	for (size_t i = 0; i < view->n_vss; i++) {
		struct view_vs *vs = &view->vss[i];

		for (size_t j = 0; j < vs->n_rs; j++)
			vs->rs[j].check = view_in(checker, view->arena, vs->service, &vs->key, &vs->rs[j].key);
	}
	warn_of_failed_check(view);
	checker_view_drains(checker, view->drains, view->n_drains, view->arena);
}

void checker_view_drains(const struct checker *checker, struct view_drain *drains, size_t n, struct arena *arena)
{
	for (size_t i = 0; i < n; i++)
		drains[i].check = view_in(checker, arena, drains[i].service, &drains[i].vs, &drains[i].rs);
}

void checker_view_trace(const struct checker *checker, struct trace *trace, struct arena *arena)
{
	const char *service = trace->backend_of ? trace->backend_of : trace->service;

	for (size_t i = 0; i < trace->n_failing; i++)
		trace->failing[i].check = view_of(checker, arena, service, &trace->failing[i].key);
	trace_add_checks(trace, arena);
	warn_in_trace(checker, arena, trace);
}

void checker_comeback(const struct checker *checker, struct comeback *comeback, struct arena *arena)
{
	for (size_t i = 0; i < comeback->n_servers; i++) {
		struct comeback_rs *server = &comeback->servers[i];
		struct checked_result last;

		if (!checker_result(checker, server->service, &server->rs, &last) || last.check->kind == CHECK_SUSPENDED)
			continue;
		if (last.check->implied) /* the command's own probes decide */
			continue;
		server->test = check_silence_passes(last.check) ? TEST_WEAK_CHECK : TEST_CHECK;
		if (mono_set(last.passed) && last.state == CHECKED_PASSING)
			server->passed_ms = mono_now().ms - last.passed.ms;
		if (mono_set(last.failed))
			server->failed_ms = mono_now().ms - last.failed.ms;
		if (!mono_set(last.passed) && *last.answer)
			server->answer = arena_strdup(arena, last.answer);
	}
}
