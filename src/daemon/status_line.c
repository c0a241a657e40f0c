/* Makes the line every few seconds, and sends it if it has changed. */
#include "daemon/status_line.h"

#include "base/hash.h"
#include "base/text.h"
#include "base/timer.h"
#include "core/status/summary.h"
#include "daemon/problem_sources.h"
#include "daemon/sd_notify.h"
#include "reconcile/reconcile.h"
#include "source/source.h"

#define FIRST_MS 1000
#define EVERY_MS 5000
#define SHARE 100 /* thousands of problems take long to sort: use at most a hundredth of the time */

static void on_timer(uv_timer_t *timer)
{
	struct status_line *line = timer->data;
	const struct problem_sources *s = line->sources;
	CLEANUP(text_fini) struct text summary = { 0 };
	CLEANUP(free_p) char *words = NULL;
	const int64_t began_us = mono_cpu_us();
	struct view *view;
	uint64_t hash;
	bool good;

	problem_sources_poll(line->sources, mono_now());
	view = reconcile_view(s->reconcile, &(struct view_query){ .brief = true, .no_drains = true });
	s->source->v->state(s->source, &view->source);
	good = summary_text(view, &summary);
	view_free(view);
	for (char *c = summary.s; *c; c++) /* a new line would begin another assignment, and systemd refuses broken UTF-8 */
		if ((unsigned char)*c < 0x20 || (unsigned char)*c >= 0x7f)
			*c = '?';
	words = xfmt("STATUS=%s: %.1000s", good ? "OK" : "PROBLEM", summary.s);
	hash = hash_bytes(HASH_START + good, summary.s, summary.n);
	if (hash != line->sent && notify_say(words))
		line->sent = hash;
	timer_once(timer, on_timer, EVERY_MS + (mono_cpu_us() - began_us) * SHARE / 1000);
}

void status_line_init(struct status_line *line, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &line->timer);
	line->timer.data = line;
}

void status_line_start(struct status_line *line, struct problem_sources *sources)
{
	line->sources = sources;
	if (getenv("NOTIFY_SOCKET"))
		timer_once(&line->timer, on_timer, FIRST_MS);
}
