/* Chooses what an operator has to know first. */
#include "core/status/summary.h"

#include "base/text.h"

void summary_source_text(const struct view *view, struct text *ret)
{
	const struct view_source *source = &view->source;
	char span[SPAN_TEXT];

	if (source->trouble_ms >= 0 && source->trouble)
		text_add(ret, "%s (for %s)", source->trouble, span_format(source->trouble_ms, span));
	else if (source->trouble_ms >= 0)
		text_add(ret, "no contact with the %s for %s", source->name ? source->name : "source of Services", span_format(source->trouble_ms, span));
	if (!view->synced)
		text_add(ret, "%sthe Services are still being read, and the kernel is not changed before that is complete", ret->n ? "; " : "");
	else if (view->partial && !view->n_problems)
		text_add(ret, "%spart of the sources cannot be read", ret->n ? "; " : "");
}

/* The first problem as a sentence, and how many more there are. Those that refuse connections come first. The first mistake in a
 * file is always named: people who have just edited it look here. */
static void add_problems(const struct view *view, struct text *ret)
{
	const struct view_problem *first = view->problems, *mistake = NULL;
	const bool refuses = problem_is(first->kind, TRAIT_REFUSES);
	size_t refusing = view->n_refusing, others = 0;
	char span[SPAN_TEXT];

	text_add(ret, "%s%s: %s", ret->n ? "; " : "", first->object, first->text);
	if (first->age_ms >= PROBLEM_OLD_MS)
		text_add(ret, " (for %s)", span_format(first->age_ms, span));
	for (size_t i = 1; i < view->n_problems - view->n_repeats; i++) {
		const struct view_problem *p = &view->problems[i];

		if (p->file && !first->file && !mistake)
			mistake = p;
		else
			others += !problem_is(p->kind, TRAIT_REFUSES);
	}
	if (mistake)
		text_add(ret, "; %s: %s", mistake->object, mistake->text);
	refusing -= refuses;
	if (refusing)
		text_add(ret, "; %zu %sService%s refuse%s connections", refusing, refuses ? "more " : "", refusing == 1 ? "" : "s", refusing == 1 ? "s" : "");
	if (others)
		text_add(ret, "; %zu other problem%s", others, others == 1 ? "" : "s");
}

bool summary_text(const struct view *view, struct text *ret)
{
	struct text found = { 0 };
	bool good;

	summary_source_text(view, &found);
	if (view->n_problems)
		add_problems(view, &found);
	good = !found.n;
	text_add(ret, "%s", good ? "no problem is known" : found.s);
	if (view->warning)
		text_add(ret, "; warning: %s", view->warning);
	if (view->n_node_warnings > 1)
		text_add(ret, "; %zu more: `sluice doctor`", view->n_node_warnings - 1);
	if (view->n_service_warnings > !view->n_node_warnings)
		text_add(ret, "; %zu more: `sluice plan`", view->n_service_warnings - !view->n_node_warnings);
	if (view->advice)
		text_add(ret, "; advice: %s", view->advice);
	if (view->n_advice > 1)
		text_add(ret, "; %zu more: `sluice plan`", view->n_advice - 1);
	text_fini(&found);
	return good;
}
