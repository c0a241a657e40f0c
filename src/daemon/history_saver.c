/* When the history is written. Nothing waits for it, and a failure is logged once. */
#include "daemon/history_saver.h"

#include "base/log.h"
#include "base/timer.h"

#include <string.h>

#define SOON_MS 2000      /* after a change. It joins those that follow */
#define LINE_MS 10        /* on average, one line in this time, but RECORDS_MAX at once after a quiet time */
#define RETRY_MS 60000
#define STARTED RECORD_START_OR_END SLUICE_VERSION " started"
#define STOPPED RECORD_START_OR_END "stopped"

void history_saver_init(struct history_saver *records, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &records->timer);
	records->timer.data = records;
	records->paid = MONO_NEVER;
}

void history_saver_stop(struct history_saver *records)
{
	uv_close((uv_handle_t *)&records->timer, NULL);
}

static int write_some(struct history_saver *records, bool all)
{
	struct mono now = mono_now();
	struct err err;
	int n = history_file_write(&records->file, records->history, all, now, wall_ms(), &err);

	if (n < 0 && !records->fails)
		log_warn("%s: `sluice history` will lack the latest changes after a restart", err.text);
	else if (n > 0 && records->fails)
		log_info("the history can be written again");
	records->fails = n < 0 || (records->fails && !n);
	if (records->paid.ms < now.ms - RECORDS_MAX * LINE_MS)
		records->paid.ms = now.ms - RECORDS_MAX * LINE_MS;
	records->paid.ms += n > 0 ? n * LINE_MS : 0;
	return n;
}

static void on_timer(uv_timer_t *timer);

static void start_timer(struct history_saver *records, int64_t least_ms)
{
	int64_t wait_ms;

	if (!records->history->unsaved)
		return;
	wait_ms = records->paid.ms - mono_now().ms;
	timer_once(&records->timer, on_timer, wait_ms > least_ms ? wait_ms : least_ms);
}

static void on_timer(uv_timer_t *timer)
{
	int n = write_some(timer->data, false);

	start_timer(timer->data, n < 0 ? RETRY_MS : n < RECORDS_AT_ONCE ? SOON_MS : 0);
}

void history_saver_update(struct history_saver *records)
{
	if (!uv_is_active((uv_handle_t *)&records->timer))
		start_timer(records, SOON_MS);
}

/* Without a record of its end, the last run has crashed or was killed. */
static bool has_crashed(const struct history *history)
{
	const struct recorded *of = history_find(history, RECORDS_OF_SLUICE);

	return of && strcmp(of->first->prev_of->text, STOPPED) != 0;
}

void history_saver_open(struct history_saver *records, const char *run_dir, struct history *history)
{
	struct err warning;

	records->history = history;
	history_file_open(&records->file, run_dir, records->history, &warning);
	if (warning.text[0])
		log_warn("%s", warning.text);
	history_note(records->history, RECORDS_OF_SLUICE, has_crashed(records->history) ? STARTED "; the last one had crashed or was killed" : STARTED,
		      mono_now());
}

void history_saver_close(struct history_saver *records)
{
	if (!records->history)
		return;
	history_note(records->history, RECORDS_OF_SLUICE, STOPPED, mono_now());
	(void)write_some(records, true);
	history_file_close(&records->file);
}
