/* The words for states, and what is added to a view that exists. */
#include "core/view.h"

#include "base/text.h"
#include "core/doctor.h"
#include "core/gap.h"

#include <string.h>

const char *vs_state_word(enum vs_state state)
{
	switch (state) {
#define X(id, word) \
	case id:    \
		return word;
		VS_STATES(X)
#undef X
	case VS_STATE_N:
		break;
	}
	return "?";
}

void view_free(struct view *view)
{
	if (view) {
		const struct pause pause = view->pause; /* the view itself is in the arena */

		arena_free_pausing(view->arena, &pause);
	}
}

static bool explain(struct view *view, const struct view_problem *mistake)
{
	for (size_t i = 0; i < view->n_problems; i++) {
		struct view_problem *p = &view->problems[i];
		CLEANUP(free_p) char *text = NULL;

		if (p->file || strcmp(p->reason, gap_word(GAP_UNREAD)) != 0 || strcmp(p->object, mistake->object) != 0)
			continue;
		text = xfmt("%s; what the Service had before this start stays until it can be read", mistake->text);
		p->text = arena_strdup(view->arena, text);
		p->file = true;
		return true;
	}
	return false;
}

void view_add_mistakes(struct view *view, const struct view_problem *list, size_t n)
{
	struct view_problem *all = arena_alloc(view->arena, (view->n_problems + n) * sizeof(*all));
	size_t at = 0, n_new = 0;

	while (at < view->n_problems && view->problems[at].refuses)
		at++;
	for (size_t i = 0; i < n; i++)
		if (!explain(view, &list[i])) {
			all[at + n_new] = list[i];
			all[at + n_new++].file = true;
		}
	if (at)
		memcpy(all, view->problems, at * sizeof(*all));
	if (view->n_problems > at)
		memcpy(&all[at + n_new], &view->problems[at], (view->n_problems - at) * sizeof(*all));
	view->problems = all;
	view->n_problems += n_new;
}

void view_add_findings(struct view *view, const struct findings *findings)
{
	struct view_problem *all = arena_alloc(view->arena, (view->n_problems + findings->rows.n) * sizeof(*all));
	size_t n = 0;

	for (size_t i = 0; i < findings->rows.n; i++) {
		const struct finding *f = &findings->rows.v[i];
		CLEANUP(free_p) char *text = f->level < DOCTOR_WARNING ? NULL : xfmt("%s%s%s", f->found, f->advice ? "; to fix it: " : "", f->advice ? f->advice : "");

		if (f->level == DOCTOR_PROBLEM) {
			all[n++] = (struct view_problem){ .object = arena_strdup(view->arena, f->entry), .reason = "NodeProblem", .text = arena_strdup(view->arena, text) };
		} else if (f->level == DOCTOR_WARNING && !view->n_warnings++) {
			CLEANUP(free_p) char *line = xfmt("%s: %s", f->entry, text);

			view->warning = arena_strdup(view->arena, line);
		}
	}
	if (view->n_problems)
		memcpy(&all[n], view->problems, view->n_problems * sizeof(*all));
	view->problems = all;
	view->n_problems += n;
}
