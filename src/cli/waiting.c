/* Asks the daemon at intervals whether backends are drained, and shows the progress. */
#include "cli/waiting.h"

#include "cli/client.h"
#include "cli/screen.h"
#include "core/drain/drain.h"
#include "serve/status_json.h"

#include <errno.h>
#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#define FIRST_MS 100
#define PERIOD_MS 1000
#define LINE_MS 5000 /* between two lines, if the output is not a terminal */
#define BAR 20

bool timeout_take(const char *command, const char *text, int64_t *ret_ms)
{
	*ret_ms = LIMIT_NONE;
	if (!text || span_parse(text, ret_ms) == 0)
		return true;
	(void)say_usage(command, "option --timeout: \"%s\" is not a duration like 30s or 1m30s", text);
	return false;
}

/* All drains of one backend together. */
struct progress {
	char name[BACKEND_TEXT];
	char *path;
	json_t *answer;         /* the last one; NULL: the daemon has not read its sources yet */
	double open, most;      /* connections; most: of holders(), since the wait began */
	double sessions;        /* clients with affinity */
	struct mono changed_at; /* of open */
	double age_s;           /* of the oldest drain */
	double limit_s;         /* until the first limit; < 0: none */
	double cut;             /* connections cut by drains that ended during the wait */
	bool cut_as_failed;     /* one of those drains ended because the backend no longer served */
	bool served;            /* some virtual server still gives it new connections */
	bool ejected;           /* some virtual server gives it none only because it fails */
	bool uncounted;         /* a drain has just begun: its counts are from before weight 0 */
	bool only_tcp;
	bool reached;
	double printed; /* holders() in the last line; < 0: no line yet */
	struct mono printed_at;
	char *obstacle;    /* the one that was printed last */
	bool none_healthy; /* one of its Services has no healthy backend in service, and the warning was printed */
};

struct wait {
	const struct waiting *options;
	struct progress each[BACKEND_LIST_MAX];
	size_t n;
	struct mono began;
	bool terminal;
	bool contacted; /* the daemon has answered once */
	bool failed;    /* the last request failed, and the message was printed */
	bool hinted;    /* at the manual */
};

static bool is_uncounted(const json_t *drain)
{
	return strcmp(member_text(drain, "verdict"), drain_verdict_word(DRAIN_SETTLE)) == 0 &&
	       member_number(drain, "ageSeconds") < 1;
}

static double holders(const struct progress *p)
{
	return p->open + p->sessions;
}

static bool meets(const json_t *answer, enum condition until)
{
	if (member_number(answer, "inService") > 0 || member_number(answer, "keepsClients") > 0)
		return false;
	return until == CONDITION_QUIET || member_number(answer, "draining") <= 0;
}

static void update(const struct wait *w, struct progress *p)
{
	double waited_s = (double)(mono_now().ms - w->began.ms) / 1000, open = 0, cut = 0;
	const json_t *item;
	size_t i;

	p->served = member_number(p->answer, "inService") > 0;
	p->ejected = member_number(p->answer, "ejected") > 0;
	p->reached = meets(p->answer, w->options->until);
	p->sessions = member_number(json_object_get(p->answer, "progress"), "clientsWithAffinity");
	p->age_s = 0;
	p->limit_s = -1;
	p->uncounted = false;
	p->only_tcp = true;
	json_array_foreach(json_object_get(p->answer, "drains"), i, item) {
		const json_t *left = json_object_get(item, "limitSecondsLeft");

		open += open_connections(item);
		p->uncounted = p->uncounted || is_uncounted(item);
		p->only_tcp = p->only_tcp && (open_connections(item) < 1 || strstr(member_text(item, "virtualServer"), "/tcp"));
		p->age_s = MAX(p->age_s, member_number(item, "ageSeconds"));
		if (json_is_number(left) && (p->limit_s < 0 || json_number_value(left) < p->limit_s))
			p->limit_s = json_number_value(left);
	}
	json_array_foreach(json_object_get(p->answer, "outcomes"), i, item) {
		if (member_number(item, "endedSecondsAgo") > waited_s)
			continue;
		cut += member_number(item, "connectionsCut");
		if (strcmp(member_text(item, "outcome"), drain_outcome_word(OUTCOME_NOT_SERVING)) == 0)
			p->cut_as_failed = true;
	}
	p->cut = MAX(p->cut, cut);
	if (open != p->open || p->served || p->ejected || p->sessions > 0)
		p->changed_at = mono_now();
	p->open = open;
	if (!p->uncounted)
		p->most = MAX(p->most, holders(p));
}

/* An older daemon sends no words. */
static void add_state(const struct progress *p, struct text *ret)
{
	const json_t *progress = json_object_get(p->answer, "progress");
	const struct drain_progress guess = { .hold = p->open > 0 ? HOLD_OPEN : HOLD_CHECKING, .open = (uint32_t)p->open };

	if (p->served || p->ejected)
		text_add(ret, "%s", p->served ? "still in service" : "ejected, but still an endpoint");
	else if (progress)
		text_add(ret, "%s", member_text(progress, "text"));
	else
		drain_progress_text(guess, ret);
}

/* "3 connections are open (12s, cut in 48s)" */
static void add_words(const struct progress *p, struct text *ret)
{
	char span[SPAN_TEXT];

	add_state(p, ret);
	if (p->served || p->ejected)
		return;
	text_add(ret, " (%s", span_format((int64_t)p->age_s * 1000, span));
	if (p->limit_s >= 0)
		text_add(ret, ", cut in %s", span_format((int64_t)p->limit_s * 1000, span));
	text_add(ret, ")");
}

/* The bar is never full, and gives way to the words in a narrow terminal. */
static void draw_bar(const struct progress *p)
{
	const size_t columns = terminal_columns(), room = columns > 1 ? columns - 1 : 79;
	const int done = p->most > 0 ? (int)((BAR - 1) * (p->most - holders(p)) / p->most) : 0;
	CLEANUP(text_fini) struct text line = { 0 }, words = { 0 };
	CLEANUP(free_p) char *picture = NULL;

	add_words(p, &words);
	if (strlen(p->name) + strlen(" [] ") + BAR + words.n <= room)
		text_add(&line, "%s [%.*s%.*s] ", p->name, done, "####################", BAR - done, "....................");
	else
		text_add(&line, "%s: ", p->name);
	text_add(&line, "%s", text_str(&words));
	picture = xfmt("\r%.*s\033[K", (int)room, text_str(&line));
	(void)put(picture);
}

/* Only if the count has changed, and at most one every LINE_MS. */
static void print_line(struct progress *p)
{
	const struct mono now = mono_now();
	struct text line = { 0 };

	if (p->printed == holders(p) || (p->printed >= 0 && now.ms - p->printed_at.ms < LINE_MS))
		return;
	p->printed = holders(p);
	p->printed_at = now;
	text_add(&line, "%s: ", p->name);
	add_words(p, &line);
	text_add(&line, "\n");
	(void)put_text(&line);
}

/* A terminal shows the first backend that is not done. */
static void show(struct wait *w)
{
	for (struct progress *p = w->each; p < w->each + w->n; p++) {
		if (!p->answer || p->reached || p->uncounted)
			continue;
		if (w->terminal) {
			draw_bar(p);
			return;
		}
		print_line(p);
	}
}

static void clear(const struct wait *w)
{
	if (w->terminal)
		(void)put("\r\033[K");
}

static void explain_delay(struct wait *w, struct progress *p)
{
	const json_t *progress = json_object_get(p->answer, "progress");
	const char *obstacle = member_text(progress, "obstacle");

	if (*obstacle && (!p->obstacle || strcmp(obstacle, p->obstacle) != 0)) {
		CLEANUP(free_p) char *line = xfmt("%s: %s: %s.", p->name, member_text(progress, "text"), obstacle);

		free(p->obstacle);
		p->obstacle = xstrdup(obstacle);
		p->printed = holders(p);
		clear(w);
		(void)put_sentence(line);
	}
	if (!w->hinted && p->open > 0 && p->only_tcp && mono_now().ms - p->changed_at.ms >= WAIT_STALLED_MS) {
		w->hinted = true;
		clear(w);
		(void)put_sentence("Keep-alive clients may never close their connections. Stop the server gracefully, "
				   "or give its connections a maximum age: see \"Restart a server\" in docs/drain.md.");
	}
}

static void warn_of_health(const struct wait *w, struct progress *p)
{
	const bool none_healthy = member_number(p->answer, "noHealthyBackend") > 0;

	if (none_healthy && !p->none_healthy) {
		clear(w);
		say("warning: a Service of %s has no healthy backend in service: see `sluice status`", p->name);
	}
	p->none_healthy = none_healthy;
}

static int print_reached(const struct wait *w, const struct progress *p)
{
	CLEANUP(text_fini) struct text line = { 0 };
	char span[SPAN_TEXT];

	if (w->options->until == CONDITION_QUIET) {
		text_add(&line, "%s is quiet: this node gives it no new connections\n", p->name);
		return put(text_str(&line));
	}
	text_add(&line, "%s is drained: no connection is left on this node (waited %s", p->name,
		 span_format(mono_now().ms - w->began.ms, span));
	if (p->cut > 0)
		text_add(&line, "; %s cut %.0f connection%s", p->cut_as_failed ? "it no longer served, so sluice" : "its limit",
			 p->cut, p->cut == 1 ? "" : "s");
	text_add(&line, ")");
	return put_sentence(text_str(&line));
}

static void print_not_reached(const struct progress *p, const char *why)
{
	CLEANUP(text_fini) struct text state = { 0 };

	add_state(p, &state);
	if (!p->answer)
		say("%s: %s; its state is unknown, because sluice is still reading the Services", p->name, why);
	else if (p->served)
		say("%s: %s; it is still in service", p->name, why);
	else if (p->ejected)
		say("%s: %s; it is ejected, and returns when it works: drain it, or remove the endpoint", p->name, why);
	else if (p->open > 0 && p->sessions < 1)
		say("%s: %s with %.0f connection%s left open; the drain continues",
		    p->name, why, p->open, p->open == 1 ? "" : "s");
	else
		say("%s: %s while %s; the drain continues", p->name, why, text_str(&state));
}

static bool is_reached(const struct progress *p)
{
	return p->answer && p->reached;
}

/* Prints a line for each backend. why: for those that are not done. Returns an enum exit_code. */
static int finish(const struct wait *w, const char *why)
{
	int code = EXIT_DONE;

	clear(w);
	for (const struct progress *p = w->each; p < w->each + w->n; p++) {
		if (!is_reached(p)) {
			print_not_reached(p, why);
			code = EXIT_NOT_REACHED;
		} else if (print_reached(w, p) != EXIT_DONE) {
			return EXIT_FAILED;
		}
	}
	return code;
}

/* Takes answer. Returns an enum exit_code, or -1 to go on. */
static int take(struct wait *w, struct progress *p, json_t *answer)
{
	json_decref(TAKE(p->answer));
	if (!json_is_true(json_object_get(answer, "ready"))) { /* the daemon has just started */
		json_decref(answer);
		return -1;
	}
	p->answer = answer;
	warn_of_health(w, p);
	/* The daemon may forget one backend while the wait for another goes on. */
	if (!p->reached && !json_is_true(json_object_get(answer, "known"))) {
		clear(w);
		say("unknown backend %s: no virtual server has it or had it recently", p->name);
		return EXIT_FAILED;
	}
	if (w->options->by_operator && !json_is_true(json_object_get(answer, "byHand"))) {
		clear(w);
		say("%s is no longer drained: `sluice undrain` ended its drain", p->name);
		return EXIT_FAILED;
	}
	update(w, p);
	if (!p->reached)
		explain_delay(w, p);
	return -1;
}

/* Returns an enum exit_code, or -1 to go on. */
static int poll_one(struct wait *w, struct progress *p)
{
	struct err err = { "" };
	json_t *answer;
	const int rc = client_get(w->options->run_dir, p->path, screen_interrupted, &answer, &err);

	if (rc == -EINTR)
		return finish(w, "interrupted");
	if (rc < 0 && !w->contacted)
		return say_failed(&err);
	if (rc < 0 && !w->failed) {
		clear(w);
		say("%s; waiting until it answers again", err.text);
	}
	w->failed = rc < 0;
	w->contacted = true;
	return rc < 0 ? -1 : take(w, p, answer);
}

/* A backend that was done may be back in service, so all have to be done in the same round. */
static int poll_all(struct wait *w)
{
	bool all = true;

	for (struct progress *p = w->each; p < w->each + w->n; p++) {
		const int code = poll_one(w, p);

		if (code >= 0 || w->failed)
			return code;
		all = all && is_reached(p);
	}
	show(w);
	return all ? finish(w, "") : -1;
}

/* Returns false if a signal ended the pause. */
static bool pause_for(const sigset_t *ends, int64_t ms)
{
	const struct timespec span = { ms / 1000, ms % 1000 * 1000000 };

	return sigtimedwait(ends, NULL, &span) <= 0;
}

static int poll_until_done(struct wait *w, const sigset_t *ends)
{
	const int64_t timeout_ms = w->options->timeout_ms;

	for (int64_t pause = FIRST_MS;; pause = MIN(2 * pause, PERIOD_MS)) {
		const int64_t left = timeout_ms != LIMIT_NONE ? w->began.ms + timeout_ms - mono_now().ms : PERIOD_MS;
		const int code = poll_all(w);

		if (code >= 0)
			return code;
		if (left <= 0)
			return finish(w, "timed out");
		if (!pause_for(ends, MIN(left, pause)))
			return finish(w, "interrupted");
	}
}

int waiting_run(const struct waiting *options)
{
	struct wait w = { .options = options, .n = options->backends->n, .began = mono_now(), .terminal = isatty(STDOUT_FILENO),
			  .contacted = options->by_operator };
	sigset_t ends;
	int code;

	for (size_t i = 0; i < w.n; i++) {
		w.each[i].path = backend_state_path(&options->backends->v[i], options->until);
		w.each[i].printed = -1;
		(void)backend_format(&options->backends->v[i].at, w.each[i].name);
	}
	(void)sigemptyset(&ends);
	(void)sigaddset(&ends, SIGINT);
	(void)sigaddset(&ends, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &ends, NULL); /* pause_for() takes them */
	code = poll_until_done(&w, &ends);
	for (size_t i = 0; i < w.n; i++) {
		free(w.each[i].path);
		free(w.each[i].obstacle);
		json_decref(w.each[i].answer);
	}
	return code;
}
