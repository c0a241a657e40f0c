/* Moves an operator drain that was ordered by a server's name to the addresses that the files give that name.
 *
 * A drain moves only within its IP family, so that an operator can end it for one. Two files may use a name for different
 * machines, so where it has several addresses, only one that replaces the drained address in a Service counts.
 *
 * A name that has left the files keeps its drain where it was, because the server may have been renamed, or its file may be
 * unreadable. That ends if the address has been unused, and comes back with another name.
 *
 * Throughout, the virtual servers still show the files as they were before the change. */
#include "reconcile/pass.h"

#include "base/log.h"
#include "base/text.h"
#include "core/model/model.h"

#include <string.h>

static bool has_address(const struct server_names *names, const char *name, const struct ip *ip)
{
	const struct named_address *all;
	const size_t n = server_names_resolve(names, name, &all);

	for (size_t i = 0; i < n; i++)
		if (ip_equal(&all[i].ip, ip))
			return true;
	return false;
}

void named_drains_take_name(const struct server_names *names, const char *word, struct operator_drain *drain)
{
	drain->by_address = !word || !has_address(names, word, &drain->backend.at.ip);
	if (!drain->by_address)
		strcpy(drain->name, word); /* the files have no longer name */
}

/* The search for the new addresses of one drain. */
struct search {
	const struct reconcile *r;
	const struct operator_drain *drain;
	struct ips found;
};

static bool has_server(const struct compiled *service, const struct ip *ip)
{
	for (size_t i = 0; service && i < service->n_vss; i++)
		for (size_t k = 0; k < service->vss[i].n_rs; k++)
			if (ip_equal(&service->vss[i].rs[k].key.ip, ip))
				return true;
	return false;
}

static void find_replacement(void *ctx, const struct slice *slice)
{
	struct search *search = ctx;
	const struct ip *old = &search->drain->backend.at.ip;

	for (size_t i = 0; slice->hostnames && slice->family == old->family && i < slice->n_endpoints; i++) {
		CLEANUP(free_p) char *service = NULL;
		const struct compiled *before;

		if (!slice->hostnames[i] || strcmp(slice->hostnames[i], search->drain->name) != 0)
			continue;
		service = xfmt("%s/%s", slice->ns, slice->service);
		before = wanted_compiled(search->r->wanted, service);
		if (has_server(before, old) && !has_server(before, &slice->endpoints[i].ip))
			ips_set(&search->found, &slice->endpoints[i].ip, true);
	}
}

/* owned: free(list.v) */
static struct ips new_addresses(const struct reconcile *r, const struct server_names *names, const struct operator_drain *drain)
{
	struct search search = { .r = r, .drain = drain };
	const struct named_address *all;
	const size_t n = server_names_resolve(names, drain->name, &all);

	for (size_t i = 0; i < n; i++)
		if (all[i].ip.family == drain->backend.at.ip.family)
			ips_set(&search.found, &all[i].ip, true);
	if (search.found.list.n > 1) {
		search.found.list.n = 0;
		model_each_slice(r->model, NULL, find_replacement, &search);
	}
	ips_set(&search.found, &drain->backend.at.ip, false);
	return search.found;
}

/* Why the drain leaves its address; NULL: it stays. */
static const char *why_it_leaves(const struct reconcile *r, const struct server_names *names, const struct operator_drain *drain,
				 const struct ips *next)
{
	if (has_address(names, drain->name, &drain->backend.at.ip))
		return NULL;
	if (next->list.n)
		return "the server has another address";
	if (r->phase == PHASE_RUN && server_names_find(names, &drain->backend.at.ip) && !operator_knows(r, &drain->backend))
		return "another server has its address";
	return NULL;
}

static void leave_address(struct reconcile *r, struct operator_drain drain, const char *why)
{
	char at[BACKEND_TEXT];

	if (!r->dry)
		log_info("drain-leaves name=%s backend=%s (%s)", drain.name, backend_format(&drain.backend.at, at), why);
	*drain.name = 0;
	if (drain.by_address)
		operator_store(r, &drain);
	else
		operator_unstore(r, &drain);
}

static void reach_address(struct reconcile *r, struct operator_drain drain, const struct ip *ip)
{
	const struct operator_drain *there;
	char at[BACKEND_TEXT];

	drain.backend.at.ip = *ip;
	there = operator_drains_get(&r->overrides.drains, &drain.backend);
	if (there && *there->name)
		return;
	drain.by_address = there;
	if (!r->dry)
		log_info("drain-follows name=%s backend=%s (an operator has drained that name)", drain.name,
			 backend_format(&drain.backend.at, at));
	operator_store(r, &drain);
}

struct move {
	struct operator_drain drain;
	struct ips next;
};

/* All leave first, because two servers may have swapped their addresses. */
static void move_all(struct reconcile *r, struct move *moves, size_t n)
{
	struct arena *arena = arena_new();
	const struct server_names names = pass_server_names(r, arena);

	for (size_t i = 0; i < n; i++) {
		const char *why;

		moves[i].next = new_addresses(r, &names, &moves[i].drain);
		why = why_it_leaves(r, &names, &moves[i].drain, &moves[i].next);
		if (why)
			leave_address(r, moves[i].drain, why);
	}
	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < moves[i].next.list.n; k++)
			reach_address(r, moves[i].drain, &moves[i].next.list.v[k]);
		free(moves[i].next.list.v);
	}
	arena_free(arena);
}

void named_drains_follow(struct reconcile *r)
{
	const struct operator_drains *drains = &r->overrides.drains;
	VEC(struct move) moves = { 0 };
	struct err err;

	if (!r->names_may_differ)
		return;
	r->names_may_differ = false;
	for (size_t i = 0; i < drains->list.n; i++)
		if (*drains->list.v[i].name)
			*vec_push(&moves) = (struct move){ .drain = drains->list.v[i] };
	if (!moves.n)
		return;
	move_all(r, moves.v, moves.n);
	free(moves.v);
	if (r->journal && !r->dry)
		(void)!journal_write(r->journal, &err); /* the next pass tries again, and reports a failure */
}
