/* Decides whether a director's table is complete. Once it is, it stays so until the next boot: the kernel keeps what a later
 * mistake hides, also across a restart of sluice. */
#include "daemon/complete.h"

#include "base/text.h"
#include "check/checker.h"
#include "core/problem/problems.h"
#include "core/wanted/wanted.h"
#include "reconcile/reconcile.h"
#include "source/source.h"

#include <errno.h>
#include <fcntl.h>

/* Failed checks do not count, because the other director has the same servers. NULL: there is none. */
static const struct problem *find_obstacle(const struct problems *problems)
{
	static const bool obstructs[PROBLEM_KINDS] = {
		[PROBLEM_SOURCE] = true,        [PROBLEM_NO_SLICE] = true,        [PROBLEM_NO_PORT] = true,
		[PROBLEM_OTHER_PORT] = true,    [PROBLEM_ADDRESS_REFUSED] = true, [PROBLEM_JOURNAL] = true,
		[PROBLEM_KERNEL_BLOCKS] = true, [PROBLEM_WIDE_REFUSED] = true,
	};

	for (const struct problem *p = problems->open; p; p = p->next)
		if (obstructs[p->kind])
			return p;
	return NULL;
}

static int check_now(struct reconcile *reconcile, const struct source *source, struct err *err)
{
	const struct problem *obstacle = find_obstacle(reconcile_problems(reconcile));
	struct view_source state;

	source->v->state(source, &state);
	if (obstacle)
		return err_set(err, -EAGAIN, "not complete: %s: %s", obstacle->object, obstacle->text);
	if (state.uses_saved || reconcile_in_doubt(reconcile))
		return err_set(err, -EAGAIN, "not complete: some Services cannot be read; `sluice status` says why");
	if (!mono_set(reconcile_done_at(reconcile)) || reconcile_problems_lag(reconcile))
		return err_set(err, -EAGAIN, "not complete: sluice is still applying the Services");
	if (!wanted_n_keys(reconcile_wanted(reconcile)))
		return err_set(err, -EAGAIN, "not complete: there is no Service to serve");
	return 0;
}

/* Unlike the other checks, a script can be missing on one director only. */
static int check_scripts(const struct checker *checker, struct err *err)
{
	const char *name = checker_awaited_script(checker);

	if (name)
		return err_set(err, -EAGAIN, "not complete: " SCRIPT_FOLDER "/%s has not checked all of its servers yet", name);
	return 0;
}

int complete_check(struct reconcile *reconcile, const struct source *source, const struct checker *checker, const char *run_dir,
		   struct err *err)
{
	CLEANUP(free_p) char *path = xfmt("%s/" COMPLETE_FILE, run_dir);
	CLEANUP(close_p) int fd = -1;

	if (access(path, F_OK) == 0)
		return 0;
	if (check_now(reconcile, source, err) < 0 || check_scripts(checker, err) < 0)
		return -EAGAIN;
	if (!reconcile_serves(reconcile))
		return err_set(err, -EAGAIN, "not complete: a Service waits for its first health checks");
	fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return err_set(err, -EAGAIN, "not complete: cannot create %s: %m", path);
	return 0;
}
