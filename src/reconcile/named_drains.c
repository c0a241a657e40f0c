/* Moves an operator drain that was ordered by a server's name to the addresses that the files give that name.
 *
 * A name that has left the files keeps its drain where it was, because the server may have been renamed, or its file may be
 * unreadable. That ends if the address has been unused, and comes back with another name. */
#include "reconcile/pass.h"

#include "base/log.h"

#include <string.h>

enum name_fate {
	NAME_STAYS,
	NAME_MOVES,    /* the name has other addresses now */
	NAME_REPLACED, /* the name is gone, and another server has its address */
};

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

/* The virtual servers still show the files as they were before the change. */
static enum name_fate fate_of(const struct reconcile *r, const struct server_names *names, const struct operator_drain *drain)
{
	const struct named_address *all;

	if (!*drain->name || has_address(names, drain->name, &drain->backend.at.ip))
		return NAME_STAYS;
	if (server_names_resolve(names, drain->name, &all))
		return NAME_MOVES;
	if (r->phase == PHASE_RUN && server_names_find(names, &drain->backend.at.ip) && !operator_knows(r, &drain->backend))
		return NAME_REPLACED;
	return NAME_STAYS;
}

static void leave_address(struct reconcile *r, struct operator_drain drain, enum name_fate fate)
{
	char at[BACKEND_TEXT];

	if (!r->dry)
		log_info("drain-leaves name=%s backend=%s (%s)", drain.name, backend_format(&drain.backend.at, at),
			 fate == NAME_MOVES ? "the server has another address" : "another server has its address");
	*drain.name = 0;
	if (drain.by_address)
		operator_store(r, &drain);
	else
		operator_unstore(r, &drain);
}

static void reach_addresses(struct reconcile *r, const struct server_names *names, struct operator_drain drain)
{
	const struct named_address *all;
	const size_t n = server_names_resolve(names, drain.name, &all);
	char at[BACKEND_TEXT];

	for (size_t i = 0; i < n; i++) {
		const struct operator_drain *there;

		drain.backend.at.ip = all[i].ip;
		there = operator_drains_get(&r->overrides.drains, &drain.backend);
		if (there && *there->name)
			continue;
		drain.by_address = there;
		if (!r->dry)
			log_info("drain-follows name=%s backend=%s (an operator has drained that name)", drain.name,
				 backend_format(&drain.backend.at, at));
		operator_store(r, &drain);
	}
}

void named_drains_follow(struct reconcile *r)
{
	const struct operator_drains *drains = &r->overrides.drains;
	VEC(struct operator_drain) named = { 0 };
	struct server_names names;
	struct arena *arena;
	struct err err;

	if (!r->names_may_differ)
		return;
	r->names_may_differ = false;
	for (size_t i = 0; i < drains->list.n; i++)
		if (*drains->list.v[i].name)
			*vec_push(&named) = drains->list.v[i];
	if (!named.n)
		return;
	arena = arena_new();
	names = pass_server_names(r, arena);
	for (size_t i = 0; i < named.n; i++) { /* all leave first, because two servers may have swapped their addresses */
		const enum name_fate fate = fate_of(r, &names, &named.v[i]);

		if (fate != NAME_STAYS)
			leave_address(r, named.v[i], fate);
	}
	for (size_t i = 0; i < named.n; i++)
		reach_addresses(r, &names, named.v[i]);
	if (r->journal && !r->dry)
		(void)!journal_write(r->journal, &err); /* the next pass tries again, and reports a failure */
	arena_free(arena);
	free(named.v);
}
