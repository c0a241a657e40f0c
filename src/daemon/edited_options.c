/* The problem lasts until a restart, or until a reload finds the old options again. */
#include "daemon/edited_options.h"

#include "base/log.h"
#include "core/problem/problems.h"
#include "reconcile/reconcile.h"

#define STAY "its options have changed, but the old ones stay in use until a restart"

void edited_options_report(struct config_watch *watch, struct reconcile *reconcile)
{
	const bool is_edited = unit_file_is_edited(&watch->unit);
	struct problem_check check;

	config_watch_look(watch);
	if (is_edited)
		log_warn(UNIT_FILE ": " STAY ": run " UNIT_RESTART);
	if (!reconcile)
		return;
	check = problems_check(reconcile_problems(reconcile), "edited options", mono_now());
	if (is_edited)
		(void)problem_raise(&check, PROBLEM_NEEDS_RESTART, UNIT_FILE, NULL, STAY ": run " UNIT_RESTART);
	if (watch->needs_restart)
		(void)problem_raise(&check, PROBLEM_NEEDS_RESTART, watch->running->file, NULL, STAY);
	problems_commit(&check);
}
