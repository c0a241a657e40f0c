/* Polls instead of using inotify, which would miss a parent that is moved, or a file system that is mounted on top. */
#include "daemon/run_dir.h"

#include "base/log.h"
#include "base/text.h"
#include "base/timer.h"
#include "core/problem/problems.h"
#include "daemon/complete.h"
#include "daemon/listeners.h"
#include "reconcile/reconcile.h"
#include "store/journal.h"

#define LOOK_MS 1000
#define RETRY_MS 5000 /* each try formats the whole journal */

static void raise_losses(const struct run_dir *dir, const struct problem_check *check)
{
	static const char *const texts[JOURNAL_LOSSES] = {
		[JOURNAL_DAMAGED] = "was damaged, and is kept as",
		[JOURNAL_NEWER] = "had a newer format, and is kept as",
		[JOURNAL_MISSING] = "was missing, as noted by",
	};

	for (enum journal_loss loss = JOURNAL_DAMAGED; loss < JOURNAL_LOSSES; loss++) {
		CLEANUP(free_p) char *path = xfmt("%s/%s", dir->path, journal_loss_file(loss));

		if (access(path, F_OK) == 0)
			(void)problem_raise(check, PROBLEM_JOURNAL_LOST, "journal", journal_loss_file(loss),
					    "operator drains may be lost: the journal of an earlier run %s %s",
					    texts[loss], path);
	}
}

static void on_look(uv_timer_t *timer)
{
	const struct run_dir *dir = timer->data;
	const struct problem_check check = problems_check(reconcile_problems(dir->reconcile), "run directory", mono_now());
	struct err err, socket_err;
	const int journal = journal_restore(dir->journal, &err);
	const int socket = journal_locked(dir->journal) ? listeners_restore(dir->listeners, &socket_err) : 0;

	if (journal > 0 || socket > 0)
		log_warn("run directory %s: restored %s after a change by another process", dir->path,
			 socket <= 0 ? "the journal" : journal > 0 ? "the journal and the control socket" : "the control socket");
	if (journal < 0)
		(void)problem_raise(&check, PROBLEM_JOURNAL, "journal", "restore",
				    "the journal cannot be restored, so a restart would lose operator drains: %s", err.text);
	else if (socket < 0)
		(void)problem_raise(&check, PROBLEM_JOURNAL, "journal", "restore", "%s", socket_err.text);
	raise_losses(dir, &check);
	problems_commit(&check);
	reconcile_retry_saving(dir->reconcile);
	/* A probe may come only after a mistake. */
	(void)!complete_check(dir->reconcile, dir->source, dir->checker, dir->path, NULL);
	timer_once(timer, on_look, journal < 0 ? RETRY_MS : timer_step_ms(LOOK_MS));
}

void run_dir_start(struct run_dir *dir, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &dir->timer);
	dir->timer.data = dir;
	dir->started = true;
	on_look(&dir->timer);
}

void run_dir_stop(struct run_dir *dir)
{
	struct err err;

	if (!dir->started)
		return;
	uv_close((uv_handle_t *)&dir->timer, NULL);
	if (journal_restore(dir->journal, &err) < 0 || journal_write(dir->journal, &err) < 0)
		log_warn("%s: the next start will not know all that this one did", err.text);
}
