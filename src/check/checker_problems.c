/* Reports checks that are late, or cannot run. */
#include "check/checker_parts.h"

#include "base/text.h"
#include "core/problem/problems.h"

#include <string.h>

#define LATE_MIN_MS 1000 /* a check is late if it has waited for its interval, and at least this long */
#define LATE_SHOWN_MS 15000

static bool has_late(const struct checker *checker)
{
	return checker->late.service && checker->now.ms - checker->late.at.ms < LATE_SHOWN_MS;
}

void checker_note_wait(struct queue_entry *entry)
{
	const struct target *t = target_of(entry);
	struct checker *checker = t->checker;
	const int64_t ms = checker->now.ms - entry->since.ms;

	if (t->check.implied || ms < LATE_MIN_MS || ms < t->check.interval_ms)
		return;
	if (has_late(checker) && ms <= checker->late.ms && checker->now.ms - checker->late.at.ms < LATE_SHOWN_MS / 2)
		return;
	free(checker->late.service);
	checker->late.service = xstrdup(t->key.service);
	checker->late.ms = ms;
	checker->late.at = checker->now;
}

/* By Service; the one that could not be checked for the longest time comes first. */
static int not_run_cmp(const void *a, const void *b)
{
	const struct target *x = *(const struct target *const *)a, *y = *(const struct target *const *)b;
	int order = strcmp(x->key.service, y->key.service);

	return order ? order : (x->not_run.ms > y->not_run.ms) - (x->not_run.ms < y->not_run.ms);
}

static void raise_late(struct checker *checker, const struct problem_check *check)
{
	char span[SPAN_TEXT];

	checker->now = mono_now();
	queue_each_first(&checker->queue, checker_note_wait);
	if (has_late(checker))
		(void)problem_raise(check, PROBLEM_CHECKS_LATE, "node", NULL,
				    "health checks are late, those of %s by %s; %zu of at most %zu are running",
				    checker->late.service, span_format(checker->late.ms, span), checker->queue.n_open,
				    checker->queue.places);
}

const char *checker_awaited_script(const struct checker *checker)
{
	const struct target *t;

	MAP_EACH(&checker->targets, t)
		if (t->check.kind == CHECK_SCRIPT && !t->verdict.known)
			return t->check.host;
	return NULL;
}

/* n: the backends of its Service that cannot be checked. */
static void raise_not_run(const struct target *t, size_t n, const struct problem_check *check)
{
	const bool is_script = t->check.kind == CHECK_SCRIPT;
	CLEANUP(free_p) char *means = is_script ? xfmt(" with " SCRIPT_FOLDER "/%s", t->check.host) : xstrdup("");

	(void)problem_raise(check, is_script ? PROBLEM_SCRIPT_CANNOT_RUN : PROBLEM_CHECKS_CANNOT_RUN, t->key.service, NULL,
			    "this node cannot check %zu backend%s%s: %s; until it can, backends stay as they are", n,
			    n == 1 ? "" : "s", means, t->answer + strlen(NOT_RUN));
}

void checker_problems(struct checker *checker, const struct problem_check *check)
{
	VEC(const struct target *) list = { 0 };
	const struct target *t;

	raise_late(checker, check);
	if (!checker->any_not_run)
		return;
	MAP_EACH(&checker->targets, t)
		if (mono_set(t->not_run) && !t->check.implied && t->check.kind != CHECK_SUSPENDED) /* a wrong value has its own */
			*vec_push(&list) = t;
	checker->any_not_run = list.n;
	if (!list.n)
		return;
	qsort(list.v, list.n, sizeof(*list.v), not_run_cmp);
	for (size_t i = 0, n; i < list.n; i += n) {
		t = list.v[i];
		for (n = 1; i + n < list.n && strcmp(list.v[i + n]->key.service, t->key.service) == 0;)
			n++;
		raise_not_run(t, n, check);
	}
	free(list.v);
}
