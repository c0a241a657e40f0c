/* Moves an operator drain that was ordered by a server's name to the addresses that the files give that name.
 *
 * A drain moves only within its IP family, so that an operator can end it for one. Two files may use a name for different
 * machines. So a new address counts only in a Service that had the drained server: its *witness*, which the journal keeps, or
 * one in which it has just replaced the drained address.
 *
 * A name that has left the files keeps its drain where it was, because the server may have been renamed, or its file may be
 * unreadable. That ends if the address has been unused, and comes back with another name.
 *
 * Throughout, the virtual servers still show the files as they were before the change. */
#include "reconcile/pass.h"

#include "base/log.h"
#include "core/model/model.h"

#include <stdio.h>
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

bool named_drains_is_called(const struct server_names *names, const struct operator_drain *drain, const char *name)
{
	return name && strcmp(drain->name, name) == 0 && has_address(names, name, &drain->backend.at.ip);
}

struct mention {
	struct ip ip;
	char service[SERVICE_TEXT];
};

/* Where the Services list the name of one drain, in its IP family. */
struct mentions {
	const struct operator_drain *drain;
	VEC(struct mention) list;
};

static void add_mentions(void *ctx, const struct slice *slice)
{
	struct mentions *all = ctx;

	if (!slice->hostnames || slice->family != all->drain->backend.at.ip.family)
		return;
	for (size_t i = 0; i < slice->n_endpoints; i++) {
		struct mention *mention;

		if (!slice->hostnames[i] || strcmp(slice->hostnames[i], all->drain->name) != 0)
			continue;
		mention = vec_push(&all->list);
		mention->ip = slice->endpoints[i].ip;
		(void)snprintf(mention->service, sizeof(mention->service), "%s/%s", slice->ns, slice->service);
	}
}

/* owned: free(list.v) */
static struct mentions mentions_of(const struct reconcile *r, const struct operator_drain *drain)
{
	struct mentions all = { .drain = drain };

	if (r->options.facts.from_files)
		model_each_slice(r->model, NULL, add_mentions, &all);
	return all;
}

void named_drains_take_name(const struct reconcile *r, const char *name, struct operator_drain *drain)
{
	struct mentions all;

	drain->by_address = true;
	if (!name || !server_name_valid(name))
		return;
	strcpy(drain->name, name); /* server_name_valid() checks the length */
	all = mentions_of(r, drain);
	for (size_t i = 0; drain->by_address && i < all.list.n; i++) {
		if (!ip_equal(&all.list.v[i].ip, &drain->backend.at.ip) || !service_valid(all.list.v[i].service))
			continue;
		strcpy(drain->witness, all.list.v[i].service);
		drain->by_address = false;
	}
	if (drain->by_address)
		*drain->name = 0;
	free(all.list.v);
}

static bool has_server(const struct compiled *service, const struct ip *ip)
{
	for (size_t i = 0; service && i < service->n_vss; i++)
		for (size_t k = 0; k < service->vss[i].n_rs; k++)
			if (ip_equal(&service->vss[i].rs[k].key.ip, ip))
				return true;
	return false;
}

static bool lists(const struct mentions *all, const char *service, const struct ip *ip)
{
	for (size_t i = 0; i < all->list.n; i++)
		if (ip_equal(&all->list.v[i].ip, ip) && strcmp(all->list.v[i].service, service) == 0)
			return true;
	return false;
}

/* owned: free(list.v) */
static struct ips new_addresses(const struct reconcile *r, const struct operator_drain *drain)
{
	const struct mentions all = mentions_of(r, drain);
	const struct ip *old = &drain->backend.at.ip;
	struct ips found = { 0 };

	for (size_t i = 0; i < all.list.n; i++) {
		const struct mention *now = &all.list.v[i];
		const struct compiled *before = wanted_compiled(r->wanted, now->service);
		const bool is_replacement = has_server(before, old) && !has_server(before, &now->ip);

		if ((is_replacement || strcmp(now->service, drain->witness) == 0) && !lists(&all, now->service, old))
			ips_set(&found, &now->ip, true);
	}
	free(all.list.v);
	return found;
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

		moves[i].next = new_addresses(r, &moves[i].drain);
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
