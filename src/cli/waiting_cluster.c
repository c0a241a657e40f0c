/* Asks the daemon, which asks the other nodes. It answers after a second at the latest, so that there is progress to show. */
#include "cli/waiting.h"

#include "base/mono.h"
#include "cli/client.h"
#include "cli/screen.h"
#include "serve/status_json.h"

#include <errno.h>
#include <jansson.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#define PERIOD_MS 1000
#define LINE_MS 5000 /* between two lines, if the output is not a terminal */

struct progress {
	struct mono began, shown, changed;
	char *last; /* text shown last; NULL: none */
	bool terminal, hinted;
};

static void clear(const struct progress *p)
{
	if (p->terminal)
		(void)put("\r\033[K");
}

/* On a terminal the line is replaced, so it is cut to its width. */
static void show(struct progress *p, const char *text)
{
	size_t columns = terminal_columns(), n = strcspn(text, "\n");
	CLEANUP(free_p) char *line = NULL;

	if (!p->terminal && p->last && (strcmp(text, p->last) == 0 || mono_now().ms - p->shown.ms < LINE_MS))
		return;
	if (!p->last || strcmp(text, p->last) != 0)
		p->changed = mono_now();
	free(p->last);
	p->last = xstrdup(text);
	p->shown = mono_now();
	line = p->terminal ? xfmt("\r%.*s\033[K", (int)(n < columns ? n : columns - 1), text) : xstrdup(text);
	(void)put(line);
}

/* Returns an enum exit_code, or -1 to go on waiting. */
static int take(const json_t *answer, struct progress *p, bool timed_out)
{
	const char *end = member_text(answer, "end"), *text = member_text(answer, "text");

	if (strcmp(end, "timed-out") == 0 && !timed_out) {
		show(p, text);
		return -1;
	}
	clear(p);
	if (strcmp(end, "reached") == 0)
		return put(text);
	for (size_t n; *text; text += n + (text[n] == '\n')) { /* a line for each address of the pod */
		n = strcspn(text, "\n");
		say("%.*s", (int)n, text);
	}
	return EXIT_NOT_REACHED;
}

/* If too many others wait, the daemon answers at once. Returns false if a signal ended the pause. */
static bool pause_until(const sigset_t *ends, struct mono end)
{
	int64_t ms = end.ms - mono_now().ms;
	const struct timespec span = { ms / 1000, ms % 1000 * 1000000 };

	return ms <= 0 || sigtimedwait(ends, NULL, &span) <= 0;
}

static void hint_if_stalled(struct progress *p)
{
	if (p->hinted || mono_now().ms - p->changed.ms < WAIT_STALLED_MS)
		return;
	p->hinted = true;
	clear(p);
	(void)put_sentence("If open connections hold this wait, see \"Restart a server\" in docs/drain.md.");
}

static int ask(const struct waiting *w, const struct backend *awaited, const sigset_t *ends, struct progress *p)
{
	CLEANUP(free_p) char *backend = backends_path(CLUSTER_PATH, awaited, 1);
	char span[SPAN_TEXT];

	for (;;) {
		int64_t left = w->timeout_ms == LIMIT_NONE ? PERIOD_MS : p->began.ms + w->timeout_ms - mono_now().ms;
		int64_t most = left < 0 ? 0 : left < PERIOD_MS ? left : PERIOD_MS;
		CLEANUP(free_p) char *path = xfmt("%s&" UNTIL_KEY "=%s&" TIMEOUT_KEY "=%s", backend, condition_word(w->until), span_format(most, span));
		struct mono end = mono_after(mono_now(), most);
		struct err err = { "" };
		json_t *answer;
		int code = client_get(w->run_dir, path, screen_interrupted, &answer, &err);

		if (code < 0)
			clear(p);
		if (code == -EINTR)
			return EXIT_NOT_REACHED;
		if (code < 0)
			return say_failed(&err);
		code = take(answer, p, w->timeout_ms != LIMIT_NONE && left <= PERIOD_MS);
		json_decref(answer);
		if (code >= 0)
			return code;
		if (w->until == CONDITION_DRAINED)
			hint_if_stalled(p);
		if (!pause_until(ends, end)) {
			clear(p);
			return EXIT_NOT_REACHED;
		}
	}
}

int waiting_cluster_run(const struct waiting *w)
{
	struct progress p = { .began = mono_now(), .terminal = isatty(STDOUT_FILENO) };
	sigset_t ends;
	int code = EXIT_DONE;

	(void)sigemptyset(&ends);
	(void)sigaddset(&ends, SIGINT);
	(void)sigaddset(&ends, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &ends, NULL); /* screen_interrupted() looks for them */
	for (size_t i = 0; i < w->backends->n && code == EXIT_DONE; i++)
		code = ask(w, &w->backends->v[i], &ends, &p);
	free(p.last);
	return code;
}
