/* Asks the daemon at intervals whether a backend is drained, and shows the progress. */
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
#include <time.h>

#define FIRST_MS 100
#define PERIOD_MS 1000
#define LINE_MS 5000 /* between two lines, if the output is not a terminal */
#define PROOF_MS 3000 /* the daemon has found out by then that all connections are closed, if it ever does */
#define BAR 20

bool backend_take(const char *command, const char *run_dir, const char *at, const char *word, struct backend *ret)
{
	CLEANUP(free_p) char *service = NULL;

	*ret = (struct backend){ .service = "" };
	if (backend_parse(at, &ret->at) < 0) {
		(void)say_usage(command, "\"%s\" is not the address of a backend, like 10.1.0.5, 10.1.0.5:8080 or [fd00::5]:8080", at);
		return false;
	}
	if (screen_name(command, run_dir, NULL, word, &service) != EXIT_DONE)
		return false;
	if (service && !service_valid(service)) {
		(void)say_usage(command, "option --service: \"%s\" is not NAMESPACE/NAME", service);
		return false;
	}
	if (service)
		strcpy(ret->service, service); /* service_valid() checks the length */
	return true;
}

bool timeout_take(const char *command, const char *text, int64_t *ret_ms)
{
	*ret_ms = LIMIT_NONE;
	if (!text || span_parse(text, ret_ms) == 0)
		return true;
	(void)say_usage(command, "option --timeout: \"%s\" is not a duration like 30s or 1m30s", text);
	return false;
}

char *backend_path(const char *path, const struct backend *backend)
{
	char at[BACKEND_TEXT];

	return xfmt("%s?" ADDRESS_KEY "=%s%s%s", path, backend_format(&backend->at, at), *backend->service ? "&" SERVICE_KEY "=" : "", backend->service);
}

/* All drains of the backend together. */
struct progress {
	double now, most;      /* connections; most: since the wait began */
	double age_s;          /* of the oldest drain */
	double limit_s;        /* until the first limit; < 0: none */
	double cut;            /* connections cut by drains that ended during the wait */
	struct text states;
	struct mono began, printed_at;
	double printed;        /* connections in the last line; < 0: no line yet */
	char name[BACKEND_TEXT];
	bool served;           /* some virtual server still gives it new connections */
	bool ejected;          /* some virtual server gives it none only because it fails */
	enum condition until;
	bool known;            /* the daemon has read its sources */
	bool uncounted;        /* a drain has just begun: its counts are from before weight 0 */
	struct mono closed_at; /* since when all its connections are closed; MONO_NEVER */
	bool explained;        /* the remark about closed connections was printed */
	bool none_healthy;     /* one of its Services has no healthy backend in service, and the warning was printed */
	bool terminal;
	bool failed;           /* the last request failed, and the message was printed */
};

static void add_states(const json_t *drains, struct text *ret)
{
	const char *comma = "";

	text_fini(ret);
	for (int state = 0; state < FLOW_STATES; state++) {
		const char *word = flow_state_word((enum flow_state)state);
		const json_t *drain;
		double n = 0;
		size_t i;

		json_array_foreach(drains, i, drain)
			n += member_number(json_object_get(drain, "states"), word);
		if (n > 0)
			text_add(ret, "%s%s %.0f", comma, word, n);
		comma = ret->n ? ", " : "";
	}
}

/* Those that both IPVS and conntrack count as closed. */
static double count_closed(const json_t *drain)
{
	const json_t *states = json_object_get(drain, "states");
	const double inactive = member_number(json_object_get(drain, "now"), "inactive");
	const double closed = member_number(states, flow_state_word(FLOW_TIME_WAIT)) +
			      member_number(states, flow_state_word(FLOW_CLOSE));

	return closed < inactive ? closed : inactive;
}

static bool is_uncounted(const json_t *drain)
{
	return strcmp(member_text(drain, "verdict"), drain_verdict_word(DRAIN_SETTLE)) == 0 &&
	       member_number(drain, "ageSeconds") < 1;
}

static void update(const json_t *answer, struct progress *p)
{
	const json_t *drains = json_object_get(answer, "drains"), *item;
	double waited_s = (double)(mono_now().ms - p->began.ms) / 1000, start = 0, closed = 0;
	size_t i;

	p->served = member_number(answer, "inService") > 0;
	p->ejected = member_number(answer, "ejected") > 0;
	p->now = p->age_s = p->cut = 0;
	p->limit_s = -1;
	p->uncounted = false;
	json_array_foreach(drains, i, item) {
		const json_t *now = json_object_get(item, "now"), *then = json_object_get(item, "start"), *left = json_object_get(item, "limitSecondsLeft");

		p->now += member_number(now, "active") + member_number(now, "inactive");
		start += member_number(then, "active") + member_number(then, "inactive");
		closed += count_closed(item);
		p->uncounted = p->uncounted || is_uncounted(item);
		if (member_number(item, "ageSeconds") > p->age_s)
			p->age_s = member_number(item, "ageSeconds");
		if (json_is_number(left) && (p->limit_s < 0 || json_number_value(left) < p->limit_s))
			p->limit_s = json_number_value(left);
	}
	json_array_foreach(json_object_get(answer, "outcomes"), i, item)
		if (member_number(item, "endedSecondsAgo") <= waited_s)
			p->cut += member_number(item, "connectionsCut");
	if (p->uncounted)
		return;
	p->closed_at = p->now > 0 && closed >= p->now ? mono_min(p->closed_at, mono_now()) : MONO_NEVER;
	p->most = start > p->most ? start : p->most;
	p->most = p->now > p->most ? p->now : p->most;
	add_states(drains, &p->states);
}

/* "3 of 12 connections left after 12s, cut in 48s (established 2, time-wait 1)". The states are left out
 * if ret would exceed room. */
static void add_words(const struct progress *p, size_t room, struct text *ret)
{
	char span[SPAN_TEXT];

	if (p->served || p->ejected)
		text_add(ret, "%s%s", p->served ? "still in service" : "ejected, but still an endpoint", p->age_s > 0 ? "; " : "");
	if ((p->served || p->ejected) && p->age_s <= 0)
		return;
	text_add(ret, "%.0f of %.0f connections left after %s", p->now, p->most, span_format((int64_t)p->age_s * 1000, span));
	if (p->limit_s >= 0)
		text_add(ret, ", cut in %s", span_format((int64_t)p->limit_s * 1000, span));
	if (p->states.n && ret->n + p->states.n + strlen(" ()") <= room)
		text_add(ret, " (%s)", text_str(&p->states));
}

static void draw(const struct progress *p)
{
	size_t columns = terminal_columns(), done = p->most > 0 ? (size_t)(BAR * (p->most - p->now) / p->most) : 0;
	const size_t room = columns > 1 ? columns - 1 : 79;
	struct text line = { 0 };
	CLEANUP(free_p) char *picture = NULL;

	text_add(&line, "%s [%.*s%.*s] ", p->name, (int)done, "####################", (int)(BAR - done), "....................");
	add_words(p, room, &line);
	picture = xfmt("\r%.*s\033[K", (int)room, text_str(&line));
	(void)put(picture);
	text_fini(&line);
}

/* Redraws the bar on a terminal. Otherwise prints a line if the count has changed, at most one
 * every LINE_MS. */
static void show(struct progress *p)
{
	struct mono now = mono_now();
	struct text line = { 0 };

	if (p->terminal) {
		draw(p);
		return;
	}
	if (p->printed == p->now || (p->printed >= 0 && now.ms - p->printed_at.ms < LINE_MS))
		return;
	p->printed = p->now;
	p->printed_at = now;
	text_add(&line, "%s: ", p->name);
	add_words(p, SIZE_MAX, &line);
	text_add(&line, "\n");
	(void)put_text(&line);
}

static void clear(const struct progress *p)
{
	if (p->terminal)
		(void)put("\r\033[K");
}

static void print_remarks(const json_t *answer, struct progress *p)
{
	const bool none_healthy = member_number(answer, "noHealthyBackend") > 0;

	if (none_healthy && !p->none_healthy) {
		clear(p);
		say("warning: a Service of %s has no healthy backend in service: see `sluice status`", p->name);
	}
	p->none_healthy = none_healthy;
	if (mono_set(p->closed_at) && mono_now().ms - p->closed_at.ms > PROOF_MS && !p->explained &&
	    !p->served && p->until == CONDITION_DRAINED) {
		clear(p);
		(void)put_sentence("Only closed connections remain. The kernel counts them for up to two minutes.");
		p->explained = true;
	}
}

static int drained(const struct progress *p)
{
	char span[SPAN_TEXT];
	CLEANUP(free_p) char *cut = p->cut > 0 ? xfmt("; its limit cut %.0f connection%s", p->cut, p->cut == 1 ? "" : "s") :
				    xstrdup("");
	CLEANUP(free_p) char *line = xfmt("%s is drained: no connection is left on this node (waited %s%s)", p->name,
					  span_format(mono_now().ms - p->began.ms, span), cut);

	clear(p);
	return put_sentence(line);
}

static int reached(const struct progress *p)
{
	if (p->until == CONDITION_QUIET) {
		CLEANUP(free_p) char *quiet = xfmt("%s is quiet: this node gives it no new connections\n", p->name);

		clear(p);
		return put(quiet);
	}
	return drained(p);
}

/* Frees answer. Returns an enum exit_code, or -1 to go on waiting. */
static int take(const struct waiting *w, json_t *answer, struct progress *p)
{
	int code = -1;

	p->known = json_is_true(json_object_get(answer, "ready")); /* otherwise the daemon has just started */
	if (p->known) {
		update(answer, p);
		print_remarks(answer, p);
	}
	if (p->known && !json_is_true(json_object_get(answer, "known"))) {
		clear(p);
		say("unknown backend %s: no virtual server has it or had it recently", p->name);
		code = EXIT_FAILED;
	} else if (p->known && w->by_operator && !json_is_true(json_object_get(answer, "byHand"))) {
		clear(p);
		say("%s is no longer drained: `sluice undrain` ended its drain", p->name);
		code = EXIT_FAILED;
	} else if (p->known && !p->served && (p->until == CONDITION_QUIET || member_number(answer, "draining") <= 0)) {
		code = reached(p);
	} else if (p->known && !p->uncounted) {
		show(p);
	}
	json_decref(answer);
	return code;
}

/* Returns false if a signal ended the pause. */
static bool pause_for(const sigset_t *ends, int64_t ms)
{
	const struct timespec span = { ms / 1000, ms % 1000 * 1000000 };

	return sigtimedwait(ends, NULL, &span) <= 0;
}

static int give_up(const struct progress *p, const char *why)
{
	clear(p);
	if (!p->known)
		say("%s: %s; its state is unknown, because sluice is still reading the Services", p->name, why);
	else if (p->served)
		say("%s: %s; it is still in service", p->name, why);
	else if (p->ejected)
		say("%s: %s; it is ejected, and returns when it works: drain it, or remove the endpoint", p->name, why);
	else
		say("%s: %s with %.0f connection%s left; the drain continues", p->name, why, p->now, p->now == 1 ? "" : "s");
	return EXIT_NOT_REACHED;
}

static int ask_until_drained(const struct waiting *w, const char *path, const sigset_t *ends, struct progress *p)
{
	struct err err = { "" };
	json_t *answer;
	for (int64_t pause = FIRST_MS;; pause = 2 * pause < PERIOD_MS ? 2 * pause : PERIOD_MS) {
		int64_t left = w->timeout_ms != LIMIT_NONE ? p->began.ms + w->timeout_ms - mono_now().ms : PERIOD_MS;
		int code = client_get(w->run_dir, path, screen_interrupted, &answer, &err);

		if (code == -EINTR)
			return give_up(p, "interrupted");
		if (code < 0 && pause == FIRST_MS && !w->by_operator) /* after `sluice drain` it has just answered */
			return say_failed(&err);
		if (code < 0 && !p->failed) {
			clear(p);
			say("%s; waiting until it answers again", err.text);
		}
		p->failed = code < 0;
		code = code < 0 ? -1 : take(w, answer, p);
		if (code >= 0)
			return code;
		if (left <= 0)
			return give_up(p, "timed out");
		if (!pause_for(ends, left < pause ? left : pause))
			return give_up(p, "interrupted");
	}
}

int waiting_run(const struct waiting *w)
{
	CLEANUP(free_p) char *backend = backend_path(BACKEND_PATH, w->backend), *path = xfmt("%s&" HOLDERS_KEY "=1", backend);
	struct progress p = { .until = w->until, .began = mono_now(), .closed_at = MONO_NEVER, .printed = -1, .limit_s = -1,
			      .terminal = isatty(STDOUT_FILENO) };
	sigset_t ends;
	int code;

	(void)backend_format(&w->backend->at, p.name);
	(void)sigemptyset(&ends);
	(void)sigaddset(&ends, SIGINT);
	(void)sigaddset(&ends, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &ends, NULL); /* pause_for() takes them */
	code = ask_until_drained(w, path, &ends, &p);
	text_fini(&p.states);
	return code;
}
