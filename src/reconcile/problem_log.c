/* Writes the begin and the end of each problem to the log and the history. */
#include "reconcile/pass.h"

#include "base/log.h"
#include "base/text.h"

/* The end of the last problem with some backends is always written, because it also stands for those that it has replaced. */
static bool is_recovery(const struct problem *p, bool begins)
{
	return !begins && p->cause;
}

static void log_problem(const struct reconcile *r, const struct problem *p, bool begins, struct mono now)
{
	const bool of_node = p->kind == PROBLEM_NODE || p->kind == PROBLEM_NODE_WARNING, advises = begins && of_node && p->advice;
	const bool of_service = service_valid(p->object) || p->kind == PROBLEM_PARTLY_UNREAD; /* or of a whole namespace */
	const bool usual = problem_is(p->kind, TRAIT_COMMON) && !r->options.facts.from_files;
	const enum log_level level = usual || !problem_reaches(p->kind, SEVERITY_WARNING) ? LOG_INFO : LOG_WARN;
	CLEANUP(free_p) char *line = problem_is(p->kind, TRAIT_BARE) ? xstrdup(p->text) :
		xfmt("%s%s: %s", of_service ? "service=" : "", p->object, p->text);
	char span[SPAN_TEXT];

	if ((p->logged || problem_is(p->kind, TRAIT_LOGGED)) && !is_recovery(p, begins))
		return;
	if (begins)
		log_line(level, "%s%s%s", line, advises ? "; to fix it: " : "", advises ? p->advice : "");
	else
		log_info("problem over after %s: %s", span_format(now.ms - p->since.ms, span), line);
}

static void record_problem(struct reconcile *r, const struct problem *p, bool begins, struct mono now)
{
	const bool of_service = service_valid(p->object), named = !of_service && !problem_is(p->kind, TRAIT_BARE);
	CLEANUP(free_p) char *text = xfmt("%s: %s%s%s", begins ? "problem" : "problem over",
					  named ? p->object : "", named ? ": " : "", p->text);
	const bool from_start = !mono_set(r->open.started_at) || p->since.ms <= r->open.started_at.ms;

	if (problem_info(p->kind)->severity != SEVERITY_ERROR || (problem_is(p->kind, TRAIT_NOTED) && !is_recovery(p, begins)))
		return;
	if (begins && from_start && problem_is(p->kind, TRAIT_COMMON) && r->journal && journal_existed(r->journal))
		return; /* each restart finds the same ones */
	history_note(&r->history, of_service ? p->object : RECORDS_OF_SLUICE, text, now);
}

void problem_log(void *ctx, const struct problem *problem, bool begins, struct mono now)
{
	/* `plan` lists its problems at the end, but only if it can read the kernel. */
	if (((struct reconcile *)ctx)->dry && problem->kind != PROBLEM_KERNEL_UNREADABLE &&
	    problem->kind != PROBLEM_KERNEL_BLOCKS && problem->kind != PROBLEM_KERNEL_REFUSES)
		return;
	if (problem->replaced) /* its end would read as a recovery */
		return;
	log_problem(ctx, problem, begins, now);
	record_problem(ctx, problem, begins, now);
}
