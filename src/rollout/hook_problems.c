/* One problem for each kind and Service, with the text of the last hook. */
#include "rollout/hook_problems.h"

#include "base/log.h"
#include "base/timer.h"

#include <string.h>
#include <uv.h>

#define UPDATE_MS 1000

struct recent {
	enum problem_kind kind;
	char *object, *text;
	struct mono at;
};
struct hook_problems {
	uv_timer_t timer;
	struct problems *problems;
	struct missed_nodes *nodes;
	VEC(struct recent) recent;
};

static void forget(struct hook_problems *all, struct recent *recent)
{
	free(recent->object);
	free(recent->text);
	*recent = all->recent.v[--all->recent.n];
}

static void raise_missed(void *check, const char *name, const char *why)
{
	(void)problem_raise(check, PROBLEM_HOOK_NODE, "node", name,
			    "hooks cannot ask node %s (%s): it may send connections to pods that have ended", name, why);
}

void hook_problems_update(struct hook_problems *all, struct mono now)
{
	struct problem_check check = problems_check(all->problems, "hooks", now);

	for (size_t i = all->recent.n; i--;) {
		struct recent *recent = &all->recent.v[i];

		if (now.ms - recent->at.ms >= HOOK_PROBLEM_MS)
			forget(all, recent);
		else
			(void)problem_raise(&check, recent->kind, recent->object, NULL, "%s", recent->text);
	}
	missed_nodes_each(all->nodes, raise_missed, &check);
	problems_commit(&check);
}

static void on_timer(uv_timer_t *timer)
{
	struct hook_problems *all = timer->data;

	hook_problems_update(all, mono_now());
	if (problems_in(all->problems, "hooks"))
		timer_once(timer, on_timer, UPDATE_MS);
}

void hook_problems_add(struct hook_problems *all, const struct hook_failure *failure)
{
	const char *object = failure->service ? failure->service : "hooks";
	struct recent *recent = NULL;

	for (size_t i = 0; i < all->recent.n; i++)
		if (all->recent.v[i].kind == failure->kind && strcmp(all->recent.v[i].object, object) == 0)
			recent = &all->recent.v[i];
	if (!recent || failure->of_kubelet)
		log_warn("%s%s: %s", failure->service ? "service=" : "", object, failure->text);
	if (!recent) {
		recent = vec_push(&all->recent);
		*recent = (struct recent){ .kind = failure->kind, .object = xstrdup(object) };
	}
	free(recent->text);
	recent->text = xstrdup(failure->text);
	recent->at = mono_now();
	timer_once(&all->timer, on_timer, 0);
}

void hook_problems_missed(struct hook_problems *all, const char *node, const char *why)
{
	missed_nodes_add(all->nodes, node, why);
	timer_once(&all->timer, on_timer, 0);
}

struct hook_problems *hook_problems_new(struct uv_loop_s *loop, struct problems *problems, struct missed_nodes *nodes)
{
	struct hook_problems *all = xzalloc(sizeof(*all));

	all->problems = problems;
	all->nodes = nodes;
	(void)uv_timer_init(loop, &all->timer);
	all->timer.data = all;
	return all;
}

static void on_closed(uv_handle_t *handle)
{
	free(handle->data);
}

void hook_problems_close(struct hook_problems *all)
{
	while (all->recent.n)
		forget(all, all->recent.v);
	free(all->recent.v);
	uv_close((uv_handle_t *)&all->timer, on_closed);
}
