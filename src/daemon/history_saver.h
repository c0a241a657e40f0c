/* Saves the last changes of Services for the next start, some seconds after they happen. */
#pragma once
#include "base/mono.h"
#include "store/history_file.h"

#include <uv.h>

struct history_saver {
	uv_timer_t timer;
	struct history *history; /* NULL: not open */
	struct history_file file;
	struct mono paid;          /* when the lines so far are as few as they should be on average */
	bool fails;                /* the last write did */
};
void history_saver_init(struct history_saver *records, uv_loop_t *loop);
void history_saver_open(struct history_saver *records, const char *run_dir, struct history *history); /* before the first turn */
void history_saver_update(struct history_saver *records); /* call it after each turn */
void history_saver_stop(struct history_saver *records); /* closes the timer, also if the records were never opened */
/* Saves the rest. Call it after the loop has ended, while the history exists. */
void history_saver_close(struct history_saver *records);
