/* The words for states, and the problems in the order in which people should read them. */
#include "core/status/view.h"

#include "base/text.h"

#include <stdarg.h>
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
	if (view)
		arena_free(view->arena);
}

void view_warn(struct view *view, const char *fmt, ...)
{
	CLEANUP(free_p) char *first = NULL, *both = NULL;
	va_list ap;

	va_start(ap, fmt);
	first = xvfmt(fmt, ap);
	va_end(ap);
	both = view->warning ? xfmt("%s; %s", first, view->warning) : TAKE(first);
	view->warning = arena_strdup(view->arena, both);
}

void view_set_fitness(struct view *view, const struct director_fitness *fitness)
{
	CLEANUP(free_p) char *text = NULL;

	if (!fitness)
		return;
	view->fitness = arena_dup(view->arena, fitness, sizeof(*fitness));
	if (fitness->state == FITNESS_FIT)
		return;
	text = fitness_text(fitness);
	view_warn(view, "%s", text);
}

static int rank_of(const struct view_problem *p)
{
	if (p->kind == PROBLEM_NODE || p->kind == PROBLEM_DEAD_NODE) /* they cause others */
		return 0;
	if (problem_is(p->kind, TRAIT_REFUSES) || p->file)
		return problem_is(p->kind, TRAIT_REFUSES) ? 1 : 2;
	return p->kind == PROBLEM_ON_BACKUPS || p->kind == PROBLEM_ALL_FAIL ? 3 : 4; /* they say more than those of single backends */
}

static int sentence_cmp(const struct view_problem *a, const struct view_problem *b)
{
	int c = strcmp(a->object, b->object);

	return c ? c : strcmp(a->text, b->text);
}

static int by_sentence(const void *a, const void *b)
{
	return sentence_cmp(a, b) ? sentence_cmp(a, b) : rank_of(a) - rank_of(b);
}

static int by_rank(const void *pa, const void *pb)
{
	const struct view_problem *a = pa, *b = pb;

	if (a->repeats != b->repeats)
		return a->repeats - b->repeats;
	if (rank_of(a) != rank_of(b))
		return rank_of(a) - rank_of(b);
	return a->age_ms != b->age_ms ? (a->age_ms < b->age_ms ? -1 : 1) : sentence_cmp(a, b);
}

/* Takes the n problems of one object, and appends them to the view's. Each sentence stands once. If a mistake in a file is why
 * something of the Service cannot be read, both become one. */
static void add_object(struct view *view, struct view_problem *list, size_t n)
{
	struct view_problem *first = &view->problems[view->n_problems], *mistake = NULL, *unread = NULL;
	size_t kept = 0;
	bool refuses = false;

	for (size_t i = 0; i < n; i++)
		if (!kept || sentence_cmp(&first[kept - 1], &list[i]) != 0)
			first[kept++] = list[i];
	for (size_t i = kept; i-- > 0;) {
		refuses = refuses || problem_is(first[i].kind, TRAIT_REFUSES);
		mistake = first[i].file ? &first[i] : mistake;
		unread = first[i].kind == PROBLEM_UNREAD || first[i].kind == PROBLEM_PARTLY_UNREAD ? &first[i] : unread;
	}
	if (mistake && unread) {
		unread->text = mistake->text;
		unread->file = true;
		*mistake = first[--kept];
	}
	view->n_problems += kept;
	view->n_refusing += refuses;
}

/* For a warning or advice. Only the first of each is shown. */
static void add_remark(struct view *view, const struct problem *p)
{
	const bool warns = problem_reaches(p->kind, SEVERITY_WARNING);
	const char *remedy = warns ? p->advice : NULL; /* the text of advice has its own */
	CLEANUP(free_p) char *line = xfmt("%s: %s%s%s", p->object, p->text, remedy ? "; to fix it: " : "", remedy ? remedy : "");

	if (!warns) {
		view->needs_restart |= p->kind == PROBLEM_NEEDS_RESTART;
		if (!view->n_advice++ || p->kind == PROBLEM_NEEDS_RESTART)
			view->advice = arena_strdup(view->arena, line);
	} else if (p->kind == PROBLEM_NODE_WARNING || p->kind == PROBLEM_LONG_CHAINS) {
		if (!view->n_node_warnings++)
			view->warning = arena_strdup(view->arena, line);
	} else if (!view->n_service_warnings++ && !view->n_node_warnings) {
		view->warning = arena_strdup(view->arena, line);
	}
}

void view_set_problems(struct view *view, const struct problems *problems, const char *service, struct mono now)
{
	VEC(struct view_problem) all = { 0 };
	const struct problem *unsaved = NULL;

	for (const struct problem *p = problems->open; p; p = p->next) {
		if (p->kind == PROBLEM_SOURCE || (service && service_valid(p->object) && strcmp(p->object, service) != 0))
			continue; /* the source has its own place in the view */
		if (!problem_reaches(p->kind, SEVERITY_ERROR) && !view->lists_all) {
			if (p->kind == PROBLEM_UNSAVED)
				unsaved = p;
			else
				add_remark(view, p);
			continue;
		}
		*vec_push(&all) = (struct view_problem){
			p->kind, arena_strdup(view->arena, p->object), arena_strdup(view->arena, p->text),
			arena_strdup(view->arena, p->advice), now.ms - p->since.ms, p->kind == PROBLEM_FILE, p->cause, false,
		};
	}
	if (unsaved) /* no other warning may hide it: neither `doctor` nor `plan` knows it */
		view_warn(view, "%s: %s; to fix it: %s", unsaved->object, unsaved->text, unsaved->advice);
	if (!all.n)
		return;
	qsort(all.v, all.n, sizeof(*all.v), by_sentence);
	view->problems = arena_alloc(view->arena, all.n * sizeof(*all.v));
	for (size_t i = 0, n; i < all.n; i += n) {
		for (n = 1; i + n < all.n && strcmp(all.v[i + n].object, all.v[i].object) == 0;)
			n++;
		add_object(view, &all.v[i], n);
	}
	qsort(view->problems, view->n_problems, sizeof(*all.v), by_rank);
	free(all.v);
}

static int by_cause(const void *pa, const void *pb)
{
	const struct view_problem *a = pa, *b = pb;
	const int by_object = strcmp(a->object, b->object);

	if (a->cause != b->cause)
		return a->cause < b->cause ? -1 : 1;
	return by_object ? by_object : by_rank(a, b);
}

/* list: the n problems of one cause, sorted by_cause(). */
static void fold_cause(struct view *view, struct view_problem *list, size_t n)
{
	CLEANUP(text_fini) struct text text = { 0 };
	struct view_problem *worst = list;
	size_t n_others = 0;

	for (struct view_problem *p = list; p < list + n; p++)
		if (by_rank(p, worst) < 0)
			worst = p;
	for (struct view_problem *p = list; p < list + n; p++) {
		const bool first_of_service = p == list || strcmp(p[-1].object, p->object) != 0;

		if (p == worst || (first_of_service && problem_is(p->kind, TRAIT_REFUSES)))
			continue;
		p->repeats = true;
		view->n_repeats++;
		if (first_of_service && !n_others++)
			text_add(&text, "%s; this also affects %s", worst->text, p->object);
	}
	if (n_others > 1)
		text_add(&text, " and %zu more", n_others - 1);
	if (n_others)
		worst->text = arena_strdup(view->arena, text.s);
}

void view_fold_problems(struct view *view)
{
	struct view_problem *all = view->problems;

	if (view->n_problems < 2)
		return;
	qsort(all, view->n_problems, sizeof(*all), by_cause);
	for (size_t i = 0, n; i < view->n_problems; i += n) {
		for (n = 1; i + n < view->n_problems && all[i + n].cause == all[i].cause;)
			n++;
		if (all[i].cause)
			fold_cause(view, &all[i], n);
	}
	qsort(all, view->n_problems, sizeof(*all), by_rank);
}
