/* When the history is saved, with a real event loop, and what the log says if it cannot be. */
#include "daemon/history_saver.h"
#include "base/log.h"
#include "base/text.h"
#include "test/unit/support/unit.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static char *dir, *path;
static uv_loop_t loop;
static struct history history;
static struct history_saver records;
static unsigned warnings;

static void on_line(void *ctx, enum log_level level, const char *line)
{
	warnings += level == LOG_WARN;
}

static void start(void)
{
	records = (struct history_saver){ 0 };
	history = (struct history){ 0 };
	assert_int_equal(uv_loop_init(&loop), 0);
	history_saver_init(&records, &loop);
	history_saver_open(&records, dir, &history);
}

static void end(bool crash)
{
	history_saver_stop(&records);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
	if (crash)
		history_file_close(&records.file);
	else
		history_saver_close(&records);
	history_fini(&history);
}

/* One turn of the loop may end just before the timer is due. */
static void run_timer(void)
{
	const uint64_t due = uv_now(&loop) + uv_timer_get_due_in(&records.timer);

	do
		(void)uv_run(&loop, UV_RUN_ONCE);
	while (uv_now(&loop) < due);
}

static int setup(void **state)
{
	dir = xstrdup("/tmp/sluice-records.XXXXXX");
	warnings = 0;
	log_sink(on_line, NULL);
	if (!mkdtemp(dir))
		return -1;
	path = xfmt("%s/" HISTORY_FILE, dir);
	return 0;
}

static int teardown(void **state)
{
	log_sink(NULL, NULL);
	(void)unlink(path);
	assert_int_equal(rmdir(dir), 0);
	free(path);
	free(dir);
	return 0;
}

static void expect_start(const char *text)
{
	const struct recorded *of = history_find(&history, RECORDS_OF_SLUICE);

	assert_non_null(of);
	assert_non_null(strstr(of->first->prev_of->text, text));
}

static void changes_are_saved_soon_and_then_nothing_happens(void **state)
{
	struct mono began;

	start();
	expect_start("started");
	history_note(&history, "default/web", "one", mono_now());
	began = mono_now();
	history_saver_update(&records);
	(void)uv_run(&loop, UV_RUN_DEFAULT); /* ends when no timer is left */
	assert_in_range(mono_now().ms - began.ms, 1000, 20000);
	assert_null(history.unsaved);
	history_saver_update(&records);
	assert_int_equal(uv_loop_alive(&loop), 0);
	end(true);
	start();
	assert_non_null(history_find(&history, "default/web"));
	expect_start("started; the last one had crashed or was killed");
	end(false);
	start();
	assert_int_equal(history_find(&history, RECORDS_OF_SLUICE)->n, 4);
	assert_null(strstr(history_find(&history, RECORDS_OF_SLUICE)->first->prev_of->text, "crashed"));
	end(false);
	assert_int_equal(warnings, 0);
}

/* As when thousands of Services change for minutes. */
static void more_than_is_kept_is_saved_slowly(void **state)
{
	char name[32];

	start();
	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 3 * RECORDS_MAX; i++) {
			(void)snprintf(name, sizeof(name), "default/s%d", i);
			history_note(&history, name, "new", (struct mono){ 1 });
		}
		history_saver_update(&records);
		run_timer();
	}
	assert_in_range(records.file.lines, RECORDS_MAX, RECORDS_MAX + RECORDS_AT_ONCE);
	assert_in_range(uv_timer_get_due_in(&records.timer), 3000, 10000);
	end(true);
}

static void a_failure_is_told_once(void **state)
{
	assert_int_equal(mkdir(path, 0700), 0);
	start(); /* it cannot be read … */
	assert_int_equal(warnings, 1);
	history_saver_update(&records);
	run_timer(); /* … nor written */
	assert_int_equal(warnings, 2);
	assert_in_range(uv_timer_get_due_in(&records.timer), 50000, 61000); /* and is not tried all the time */
	end(false);
	assert_int_equal(warnings, 2);
	assert_int_equal(rmdir(path), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(changes_are_saved_soon_and_then_nothing_happens, setup, teardown),
		cmocka_unit_test_setup_teardown(more_than_is_kept_is_saved_slowly, setup, teardown),
		cmocka_unit_test_setup_teardown(a_failure_is_told_once, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
