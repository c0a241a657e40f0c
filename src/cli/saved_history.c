/* Reads the file that the daemon keeps for its next start. */
#include "cli/saved_history.h"

#include "core/status/history.h"
#include "store/history_file.h"
#include "serve/status_json.h"

#include <jansson.h>

json_t *history_of_file(const char *run_dir, const char *service)
{
	struct history history = { 0 };
	struct history_file file;
	struct arena *arena = arena_new();
	struct view_history view;
	struct text text = { 0 };
	json_t *answer = NULL;
	struct err warning = { "" };

	history_file_open(&file, run_dir, &history, &warning);
	view = history_view(&history, service, false, mono_now(), arena);
	if (view.n_records) {
		history_text(&view, &text);
		answer = json_loadb(text.s, text.n, 0, NULL);
	}
	text_fini(&text);
	history_file_close(&file);
	history_fini(&history);
	arena_free(arena);
	return answer;
}
