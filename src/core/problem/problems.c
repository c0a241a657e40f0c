/* Keeps the open problems by area, and tells listeners when one begins or ends. */
#include "core/problem/problems.h"

#include "base/hash.h"
#include "base/text.h"

#include <stdarg.h>
#include <string.h>
#include <utlist.h>

struct problem_area {
	struct problem *first;
	char name[];
};

static bool is_area(const void *area, const void *name)
{
	return strcmp(((const struct problem_area *)area)->name, name) == 0;
}

static struct problem_area *find_area(const struct problems *problems, const char *name)
{
	return problems->areas.n ? map_find(&problems->areas, name, strlen(name), is_area) : NULL;
}

struct key {
	uint64_t hash; /* only this is hashed again */
	const struct problem *problem;
};

static struct key key_of(const struct problem *p)
{
	uint64_t hash = hash_bytes(HASH_START + p->kind, p->object, strlen(p->object));

	return (struct key){ hash_bytes(hash, p->subject, strlen(p->subject)), p };
}

static bool is_problem(const void *problem, const void *key)
{
	const struct problem *a = problem, *b = ((const struct key *)key)->problem;

	return a->area == b->area && a->kind == b->kind && strcmp(a->object, b->object) == 0 &&
	       strcmp(a->subject, b->subject) == 0;
}

static void notify(const struct problems *problems, const struct problem *problem, bool begins, struct mono now)
{
	for (size_t i = 0; i < problems->listeners.n; i++)
		problems->listeners.v[i].call(problems->listeners.v[i].ctx, problem, begins, now);
}

void problems_announce(struct problems *problems, struct mono now)
{
	if (problems->paid_until.ms < now.ms)
		problems->paid_until = now;
	while (problems->waiting && problems->paid_until.ms - now.ms < (int64_t)PROBLEMS_BURST * PROBLEMS_EVERY_MS) {
		struct problem *problem = problems->waiting;

		DL_DELETE2(problems->waiting, problem, prev_waiting, next_waiting);
		problem->announced = true;
		problems->paid_until.ms += PROBLEMS_EVERY_MS;
		notify(problems, problem, true, now);
	}
}

static struct problem *begin(struct problems *problems, const struct key *key, struct mono now)
{
	struct problem *problem = xmalloc(sizeof(*problem));

	*problem = *key->problem;
	problem->object = xstrdup(problem->object);
	problem->subject = xstrdup(problem->subject);
	problem->advice = problem_advice_for(problem->kind, problem->object, problems->from_files);
	problem->since = now;
	LL_PREPEND2(problem->area->first, problem, next_in_area);
	DL_APPEND(problems->open, problem);
	DL_PREPEND2(problems->waiting, problem, prev_waiting, next_waiting);
	map_add(&problems->index, key, sizeof(key->hash), problem);
	problems->counts[problem->kind]++;
	return problem;
}

struct problem *problem_raise(const struct problem_check *check, enum problem_kind kind, const char *object, const char *subject,
			      const char *fmt, ...)
{
	struct problem like = { .kind = kind, .object = (char *)object, .subject = (char *)(subject ? subject : "") }, *problem;
	const struct key key = key_of(&like);
	va_list ap;

	like.area = find_area(check->problems, check->area);
	if (!like.area) {
		like.area = xzalloc(sizeof(*like.area) + strlen(check->area) + 1);
		memcpy(like.area->name, check->area, strlen(check->area));
		map_add(&check->problems->areas, check->area, strlen(check->area), like.area);
	}
	problem = map_find(&check->problems->index, &key, sizeof(key.hash), is_problem);
	if (!problem)
		problem = begin(check->problems, &key, check->now);
	if (problem->raised)
		return problem;
	problem->raised = true;
	free(problem->text);
	va_start(ap, fmt);
	problem->text = xvfmt(fmt, ap);
	va_end(ap);
	return problem;
}

void problem_advise(struct problem *problem, const char *advice)
{
	if (!advice)
		return;
	free(problem->advice);
	problem->advice = xstrdup(advice);
}

static void end(struct problems *problems, struct problem *problem, struct mono now)
{
	const struct key key = key_of(problem);

	problems->counts[problem->kind]--;
	if (problem->announced)
		notify(problems, problem, false, now);
	else
		DL_DELETE2(problems->waiting, problem, prev_waiting, next_waiting);
	DL_DELETE(problems->open, problem);
	map_remove(&problems->index, &key, sizeof(key.hash), problem);
	free(problem->object);
	free(problem->subject);
	free(problem->text);
	free(problem->advice);
	free(problem);
}

static bool is_replaced(const struct problem *old, struct mono now)
{
	for (const struct problem *p = old->area->first; old->cause && p; p = p->next_in_area)
		if (p->raised && p->cause && (p->cause == old->cause || p->since.ms == now.ms) &&
		    strcmp(p->subject, old->subject) == 0)
			return true;
	return false;
}

void problems_commit(const struct problem_check *check)
{
	struct problem_area *area = find_area(check->problems, check->area);

	if (!area)
		return;
	for (struct problem **at = &area->first, *problem; (problem = *at);) {
		if (problem->raised) {
			at = &problem->next_in_area;
		} else {
			*at = problem->next_in_area;
			problem->replaced = problem->announced && is_replaced(problem, check->now);
			end(check->problems, problem, check->now);
		}
	}
	for (struct problem *problem = area->first; problem; problem = problem->next_in_area)
		problem->raised = false;
	if (!area->first) {
		map_remove(&check->problems->areas, area->name, strlen(area->name), area);
		free(area);
	}
	problems_announce(check->problems, check->now);
}

void problems_clear(struct problems *problems, const char *area, struct mono now)
{
	problems_commit(&(struct problem_check){ problems, area, now });
}

const struct problem *problems_in(const struct problems *problems, const char *area)
{
	const struct problem_area *found = find_area(problems, area);

	return found ? found->first : NULL;
}

void problems_listen(struct problems *problems, struct problem_listener listener)
{
	*vec_push(&problems->listeners) = listener;
}

void problems_fini(struct problems *problems)
{
	struct problem_area *area;

	problems->listeners.n = 0;
	MAP_EACH(&problems->areas, area)
		problems_clear(problems, area->name, problems->paid_until);
	map_fini(&problems->areas);
	map_fini(&problems->index);
	free(problems->listeners.v);
	*problems = (struct problems){ 0 };
}
