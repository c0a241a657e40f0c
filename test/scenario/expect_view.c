/* Clauses of "expect …" about what commands and the log show. */
#include "core/status/standing.h"
#include "core/status/summary.h"
#include "core/status/trace.h"
#include "scenario/statement.h"

#include <stdio.h>
#include <string.h>

static bool drain_is(struct play *p, const struct view *view, char **a, size_t n)
{
	const char *want = n > 1 ? a[1] : "", *is = "none";
	char rs[RS_TEXT];

	for (size_t i = 0; i < view->n_drains; i++)
		if (word_is(a[0], rs_format(&view->drains[i].rs, rs)))
			is = view->drains[i].verdict;
	return word_is(is, want) ? true : play_fail(p, "the drain of %s is %s", a[0], is);
}

/* drain none | RS VERDICT | RS none | count N */
bool ex_drain(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	int64_t count;
	bool ok;

	if (n && word_is(a[0], "none"))
		ok = view->n_drains == 0 ? true : play_fail(p, "%zu drains", view->n_drains);
	else if (n > 1 && word_is(a[0], "count"))
		ok = word_number(p, a[1], &count) && (view->n_drains == (size_t)count ? true : play_fail(p, "%zu drains", view->n_drains));
	else
		ok = n > 1 ? drain_is(p, view, a, n) : play_fail(p, "words are missing");
	view_free(view);
	return ok;
}

/* backend RS|IP [of SERVICE] served|draining|drained|unknown [REASON]: what a command that waits for this backend gets. */
bool ex_backend(struct play *p, char **a, size_t n)
{
	struct backend backend = { .service = "" };
	struct view_backend b;
	struct arena *arena;
	const char *is;

	if (n < 2 || backend_parse(a[0], &backend.at) < 0)
		return play_fail(p, "'%s' is not a backend", n ? a[0] : "");
	if (n > 3 && word_is(a[1], "of")) {
		(void)snprintf(backend.service, sizeof(backend.service), "default/%s", a[2]);
		a += 2;
		n -= 2;
	}
	reconcile_await_backend(p->w.r, &backend, CONDITION_DRAINED);
	arena = arena_new();
	b = reconcile_backend(p->w.r, &(struct backend_query){ .backend = backend }, arena);
	is = !b.ready ? "not-ready" : !b.known ? "unknown" : b.in_service ? "served" : b.drained ? "drained" : "draining";
	arena_free(arena);
	if (n > 2 && !word_is(a[2], WORD_OF(DRAIN_HOLDS, b.progress.hold)))
		return play_fail(p, "its reason is %s", WORD_OF(DRAIN_HOLDS, b.progress.hold));
	return word_is(a[1], is) ? true : play_fail(p, "the backend is %s", is);
}

/* hook RS|IP waits|quiet|drained: how far the hook of a roll-out gets */
bool ex_hook(struct play *p, char **a, size_t n)
{
	struct backend_state state = { .awaited = true };
	const char *is = "waits";

	if (n < 2 || backend_parse(a[0], &state.at) < 0)
		return play_fail(p, "'%s' is not a backend", n ? a[0] : "");
	reconcile_await_backends(p->w.r, &state, 1);
	reconcile_backend_states(p->w.r, &state, 1);
	for (int until = 0; until < CONDITIONS && backend_state_reached(&state, (enum condition)until, 0); until++)
		is = condition_word((enum condition)until);
	return word_is(a[1], is) || play_fail(p, "the hook: %s", is);
}

static size_t find_checked(const struct world *w, const struct rs_key *rs)
{
	size_t i = 0;

	while (i < w->checked.n && !rs_equal(&w->checked.v[i], rs))
		i++;
	return i;
}

static void hear_check(void *ctx, const char *service, const struct check *check, const struct rs_key *rs,
		       enum check_verdict verdict)
{
	struct world *w = ctx;
	const size_t i = find_checked(w, rs);

	if (check && i == w->checked.n)
		*vec_push(&w->checked) = *rs;
	else if (!check && i < w->checked.n)
		w->checked.v[i] = w->checked.v[--w->checked.n];
}

/* checked RS yes|no: would the checker check it? */
bool ex_checked(struct play *p, char **a, size_t n)
{
	struct rs_key rs;
	const char *is;

	if (!play_need(p, n, 2) || !word_rs(p, a[0], &rs))
		return false;
	(void)checks_take_news(reconcile_detectors(p->w.r), hear_check, &p->w);
	is = find_checked(&p->w, &rs) < p->w.checked.n ? "yes" : "no";
	return word_is(a[1], is) || play_fail(p, "checked: %s", is);
}

#define LEARNING_MS 60000

/* fitness STATE [IP …]: one look of the daemon with --bind-mode=bgp finds this state, and asks for exactly these addresses. */
bool ex_fitness(struct play *p, char **a, size_t n)
{
	struct fitness_facts facts = {
		.complete = reconcile_ready(p->w.r),
		.syncs = true,
		.learning_ms = LEARNING_MS,
		.now = fake_now(p->w.fake),
	};
	CLEANUP(free_p) struct address_health *addresses = reconcile_address_health(p->w.r, &facts.n_addresses);
	struct director_fitness fitness;
	struct ips fit;
	struct ip ip;
	bool is_right;

	facts.addresses = addresses;
	learning_update(&p->learning, &facts);
	fitness = fitness_judge(&facts, &p->learning, &fit);
	is_right = fit.list.n + 1 == n && word_is(a[0], fitness_word(fitness.state));
	for (size_t i = 1; is_right && i < n; i++)
		is_right = word_ip(p, a[i], &ip) && ips_have(&fit, &ip);
	free(fit.list.v);
	return is_right || play_fail(p, "it is %s, and asks for %zu addresses", fitness_word(fitness.state), fit.list.n);
}

/* outcome RS WORD [cut N] | outcome none */
bool ex_outcome(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const struct view_outcome *found = NULL;
	char rs[RS_TEXT];
	int64_t cut;
	bool ok;

	for (size_t i = 0; i < view->n_outcomes && !found; i++)
		if (n && word_is(a[0], rs_format(&view->outcomes[i].rs, rs)))
			found = &view->outcomes[i];
	if (n && word_is(a[0], "none"))
		ok = view->n_outcomes == 0 ? true : play_fail(p, "%zu outcomes", view->n_outcomes);
	else if (!found || !word_is(n > 1 ? a[1] : NULL, found->outcome))
		ok = play_fail(p, "the outcome is %s", found ? found->outcome : "not there");
	else if (n > 3 && (!word_number(p, a[3], &cut) || found->cut != cut))
		ok = play_fail(p, "%u were cut", found->cut);
	else
		ok = true;
	view_free(view);
	return ok;
}

/* state VS WORD */
bool ex_state(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const char *is = "none";
	char vs[VS_TEXT];
	bool ok;

	for (size_t i = 0; i < view->n_vss; i++)
		if (n && word_is(a[0], vs_format(&view->vss[i].key, vs)))
			is = view->vss[i].state;
	ok = word_is(n > 1 ? a[1] : NULL, is) ? true : play_fail(p, "its state is %s", is);
	view_free(view);
	return ok;
}

/* reason VS WORD|none: why it does not serve */
bool ex_reason(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const char *is = "none";
	char vs[VS_TEXT];
	bool ok;

	for (size_t i = 0; i < view->n_vss; i++)
		if (n && word_is(a[0], vs_format(&view->vss[i].key, vs)) && view->vss[i].reason)
			is = view->vss[i].reason;
	ok = word_is(n > 1 ? a[1] : NULL, is) ? true : play_fail(p, "the reason is %s", is);
	view_free(view);
	return ok;
}

/* ejected RS CAUSE|none: what its row in `sluice status` says */
bool ex_ejected(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const char *is = "not listed";
	char text[RS_TEXT];

	for (const struct view_vs *vs = view->vss; vs < view->vss + view->n_vss; vs++)
		for (size_t i = 0; n && i < vs->n_rs; i++)
			if (word_is(a[0], rs_format(&vs->rs[i].key, text)))
				is = vs->rs[i].ejected ? ejection_word(vs->rs[i].ejected) : "none";
	view_free(view);
	return word_is(n > 1 ? a[1] : NULL, is) ? true : play_fail(p, "it is: %s", is);
}

/* note RS WORD|none: the reason for its weight in `sluice status` */
bool ex_note(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const char *is = "not listed";
	char text[RS_TEXT];

	for (const struct view_vs *vs = view->vss; vs < view->vss + view->n_vss; vs++)
		for (size_t i = 0; n && i < vs->n_rs; i++)
			if (word_is(a[0], rs_format(&vs->rs[i].key, text)))
				is = vs->rs[i].note ? vs->rs[i].note->word : "none";
	view_free(view);
	return word_is(n > 1 ? a[1] : NULL, is) ? true : play_fail(p, "it is: %s", is);
}

/* row RS WORDS: its state and cause in `sluice status` have these words; "serves" if it has none */
bool ex_row(struct play *p, char **a, size_t n)
{
	CLEANUP(text_fini) struct text want = { 0 }, is = { 0 };
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	struct standing_words words;
	char text[RS_TEXT];

	for (size_t i = 1; i < n; i++)
		text_add(&want, "%s%s", want.n ? " " : "", a[i]);
	for (const struct view_vs *vs = view->vss; vs < view->vss + view->n_vss; vs++)
		for (size_t i = 0; n && i < vs->n_rs; i++) {
			if (!word_is(a[0], rs_format(&vs->rs[i].key, text)))
				continue;
			if (!standing_words(&vs->rs[i], &words))
				words = (struct standing_words){ .label = "serves", .since_ms = -1 };
			standing_add_line(&is, words.label, words.since_ms, text_str(&words.cause));
			text_fini(&words.cause);
		}
	view_free(view);
	return (want.n && strstr(text_str(&is), want.s)) || play_fail(p, "its row is: %s", is.n ? is.s : "missing");
}

/* step TARGET WORDS: a line of `sluice why` has these words */
bool ex_step(struct play *p, char **a, size_t n)
{
	CLEANUP(text_fini) struct text words = { 0 }, lines = { 0 };
	struct trace_target target;
	struct view_traces view;
	struct arena *arena;

	if (n < 2 || trace_target_parse(a[0], &target) < 0)
		return play_fail(p, "not a step");
	for (size_t i = 1; i < n; i++)
		text_add(&words, "%s%s", words.n ? " " : "", a[i]);
	arena = arena_new();
	view = reconcile_traces(p->w.r, &target, arena);
	for (size_t i = 0; i < view.traces[0].n_steps; i++)
		text_add(&lines, "%s %s\n", view.traces[0].steps[i].at, view.traces[0].steps[i].text);
	arena_free(arena);
	return strstr(text_str(&lines), text_str(&words)) ? true : play_fail(p, "the steps are\n%s", text_str(&lines));
}

/* first-line WORDS: how `sluice status` begins; "no problem is known" is good */
bool ex_first_line(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	struct text line = { 0 }, words = { 0 };
	bool ok;

	view->source.trouble_ms = -1;
	for (size_t i = 0; i < n; i++)
		text_add(&words, "%s%s", i ? " " : "", a[i]);
	(void)summary_text(view, &line);
	ok = n && strstr(text_str(&line), text_str(&words));
	if (!ok)
		(void)play_fail(p, "it is: %s", text_str(&line));
	text_fini(&line);
	text_fini(&words);
	view_free(view);
	return ok;
}

/* advice WORDS: what the second line says to do about it */
bool ex_advice(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	const char *advice = view->n_problems && view->problems[0].advice ? view->problems[0].advice : "";
	struct text words = { 0 };
	bool ok;

	for (size_t i = 0; i < n; i++)
		text_add(&words, "%s%s", i ? " " : "", a[i]);
	ok = n && strstr(advice, text_str(&words));
	if (!ok)
		(void)play_fail(p, "it is: %s", advice);
	text_fini(&words);
	view_free(view);
	return ok;
}

/* way TARGET [from IP] END-WORD [TEXT]: where `sluice why` says that connections end, and a word of its reason */
bool ex_way(struct play *p, char **a, size_t n)
{
	struct trace_target target;
	bool from = n > 3 && word_is(a[1], "from"), ok;
	const char *end, *text;
	struct view_traces view;
	struct arena *arena;

	if (n < 2 || trace_target_parse(a[0], &target) < 0 || (from && ip_parse(a[2], &target.client) < 0))
		return play_fail(p, "not a way");
	end = a[from ? 3 : 1];
	text = n > (from ? 4u : 2u) ? a[from ? 4 : 2] : "";
	arena = arena_new();
	view = reconcile_traces(p->w.r, &target, arena);
	ok = view.n_traces && word_is(end, trace_end_word(view.traces[0].end)) && strstr(view.traces[0].why, text);
	if (!ok)
		(void)play_fail(p, "%s: %s", trace_end_word(view.traces[0].end), view.traces[0].why);
	arena_free(arena);
	return ok;
}

/* history SERVICE N [WORDS]: it has so many records, and the newest has these words */
bool ex_history(struct play *p, char **a, size_t n)
{
	CLEANUP(free_p) char *service = xfmt("default/%s", n ? a[0] : "");
	struct arena *arena = arena_new();
	const struct view_history view = reconcile_records(p->w.r, service, arena);
	const char *newest = view.n_records ? view.records[0].text : "";
	struct text words = { 0 };
	int64_t count = 0;
	bool ok;

	for (size_t i = 2; i < n; i++)
		text_add(&words, "%s%s", words.n ? " " : "", a[i]);
	ok = n > 1 && word_number(p, a[1], &count) && view.n_records == (size_t)count && strstr(newest, text_str(&words));
	if (!ok)
		(void)play_fail(p, "%zu records, the newest is %s", view.n_records, newest);
	text_fini(&words);
	arena_free(arena);
	return ok;
}

/* problem none | OBJECT */
bool ex_problem(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	bool ok = n && word_is(a[0], "none") && view->n_problems == 0;

	for (size_t i = 0; i < view->n_problems && n; i++)
		ok = ok || strstr(view->problems[i].object, a[0]) || strstr(view->problems[i].text, a[0]);
	if (!ok)
		(void)play_fail(p, "%zu problems, the first is %s: %s", view->n_problems, view->n_problems ? view->problems[0].object : "-",
				view->n_problems ? view->problems[0].text : "-");
	view_free(view);
	return ok;
}

/* unclaimed none | VS…: all virtual servers that no program claims, in order */
bool ex_unclaimed(struct play *p, char **a, size_t n)
{
	struct view *view = reconcile_status(p->w.r, &(struct status_query){ 0 });
	bool ok = view->n_unclaimed == (n && word_is(a[0], "none") ? 0 : n);
	char vs[VS_TEXT];

	for (size_t i = 0; ok && i < view->n_unclaimed; i++)
		ok = word_is(a[i], vs_format(&view->unclaimed[i], vs));
	if (!ok)
		(void)play_fail(p, "%zu are unclaimed, the first is %s", view->n_unclaimed, view->n_unclaimed ? vs_format(&view->unclaimed[0], vs) : "-");
	view_free(view);
	return ok;
}

/* log [N times] WORDS…: the lines since the mark contain these words. */
bool ex_log(struct play *p, char **a, size_t n)
{
	const bool counted = n > 2 && word_is(a[1], "times");
	struct text want = { 0 };
	int64_t times = 0, found = 0;
	bool ok;

	if (counted && !word_number(p, a[0], &times))
		return false;
	for (size_t i = counted ? 2 : 0; i < n; i++)
		text_add(&want, "%s%s", want.n ? " " : "", a[i]);
	for (const char *at = text_str(&p->w.log); (at = strstr(at, text_str(&want))); at++)
		found++;
	ok = (counted ? found == times : found > 0) || play_fail(p, "the log contains it %d times", (int)found);
	text_fini(&want);
	return ok;
}
