/* Computes all problems of Services from scratch, and compares them with the set that sluice keeps. */
#include "core/status/refusal.h"
#include "reconcile/pass.h"
#include "scenario/play.h"

#include <string.h>

struct oracle {
	const struct reconcile *r;
	struct arena *arena;
	VEC(const char *) lines; /* in arena */
};

static bool is_of_kernel(enum problem_kind kind)
{
	return kind == PROBLEM_KERNEL_BLOCKS || kind == PROBLEM_KERNEL_REFUSES || kind == PROBLEM_KERNEL_UNREADABLE ||
	       kind == PROBLEM_JOURNAL;
}

static void add(struct oracle *o, const char *object, enum problem_kind kind, const char *text)
{
	CLEANUP(free_p) char *line = xfmt("%s %s (%d): %s", object, problem_info(kind)->reason, (int)kind, text);

	*vec_push(&o->lines) = arena_strdup(o->arena, line);
}

static void add_service(void *ctx, const char *service, const struct compiled *c)
{
	struct oracle *o = ctx;
	char ip[IP_TEXT], vs[VS_TEXT];

	for (size_t i = 0; i < c->n_refused; i++) {
		CLEANUP(free_p) char *text = xfmt("address %s is not served: %s",
						  ip_format(&c->refused[i].ip, ip), c->refused[i].why);

		add(o, service, PROBLEM_ADDRESS_REFUSED, text);
	}
	for (size_t i = 0; i < c->n_gaps; i++)
		if (c->gaps[i].kind >= PROBLEM_REFUSALS && !(o->r->lists.partial && c->gaps[i].kind == PROBLEM_NO_SERVICE))
			add(o, service, c->gaps[i].kind, c->gaps[i].text);
	if (c->unread)
		add(o, service, PROBLEM_PARTLY_UNREAD, pass_unread_text(service, c));
	for (size_t i = 0; i < c->n_vss; i++) {
		const char *owner = wanted_owner(o->r->wanted, &c->vss[i].key);
		CLEANUP(free_p) char *text = NULL;

		if (wanted_find(o->r->wanted, &c->vss[i].key, NULL) == &c->vss[i])
			continue;
		text = xfmt("%s also belongs to %s, which gets it: the older Service wins, then the first by name",
			    vs_format(&c->vss[i].key, vs), owner);
		add(o, service, PROBLEM_CONFLICT, text);
	}
}

static int line_cmp(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Sorted, each line once. Empties o->lines. */
static void join(struct oracle *o, struct text *ret)
{
	if (o->lines.n)
		qsort(o->lines.v, o->lines.n, sizeof(*o->lines.v), line_cmp);
	for (size_t i = 0; i < o->lines.n; i++)
		if (!i || strcmp(o->lines.v[i - 1], o->lines.v[i]) != 0)
			text_add(ret, "    %s\n", o->lines.v[i]);
	o->lines.n = 0;
}

static bool retries(const struct reconcile *r)
{
	bool any = r->reads.retry.tries || r->facts.retry.tries || r->journal_fails || r->observed.elements_retry.tries;
	const struct seen_addr *addr;
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs)
		any = any || vs->retry.tries;
	MAP_EACH(&r->observed.addrs, addr)
		any = any || addr->retry.tries;
	return any;
}

/* The text of a failure is known only where it happened. So those only have to end with their retries. */
bool play_check_problems(struct play *p)
{
	struct oracle o = { .r = p->w.r, .arena = arena_new() };
	struct text computed = { 0 }, kept = { 0 };
	const struct seen_vs *vs;

	wanted_each_service(o.r->wanted, add_service, &o);
	MAP_EACH(&o.r->observed.vss, vs) {
		const char *service;
		const struct wanted_vs *w = wanted_find(o.r->wanted, &vs->key, &service);
		const struct weights weights = weights_of(&o.r->overrides, vs->service, w);
		struct view_problem found;

		if (w && w->exposure != EXPOSURE_HOST && problem_of_vs(o.r, vs, w, service, o.arena, &found) &&
		    found.kind != PROBLEM_ELSEWHERE && !is_of_kernel(found.kind) &&
		    !problem_is_of_dead_node(found.kind, &weights))
			add(&o, service, found.kind, found.text);
	}
	join(&o, &computed);
	for (const struct problem *open = o.r->problems.open; open; open = open->next)
		if (is_of_kernel(open->kind) ? !retries(o.r) : open->kind != PROBLEM_NO_NODE && open->kind != PROBLEM_DEAD_NODE)
			add(&o, open->object, open->kind, open->text);
	join(&o, &kept);
	if (strcmp(text_str(&computed), text_str(&kept)) != 0)
		(void)play_fail(p, "the open problems are\n%s  but from scratch\n%s", text_str(&kept), text_str(&computed));
	text_fini(&computed);
	text_fini(&kept);
	free(o.lines.v);
	arena_free(o.arena);
	return !p->failure.n;
}
