/* What a command on any director needs to combine this one's responses with those of the others. */
#include "reconcile/pass.h"

#include "core/wanted/director.h"

/* A server that has left the table here may still have connections at the director that holds the address. */
static bool has_or_had(const struct reconcile *r, const struct seen_vs *vs, const struct backend *backend,
		       const struct server_names *names, struct arena *arena)
{
	const struct maintenance list = maintenance_of(r, names, &vs->key, FOR_PEOPLE, arena);

	for (size_t i = 0; i < list.n; i++)
		if (backend_is(backend, vs->service, &list.v[i]))
			return true;
	for (size_t i = 0; i < r->ended.n && i < PAST_DRAINS; i++) {
		const struct past_drain *past = &r->ended.list[i];

		if (vs_cmp(&past->vs, &vs->key) == 0 && backend_is(backend, past->service, &past->rs))
			return true;
	}
	return operator_concerns(r, vs, backend);
}

/* An address that is only on lo is active too, but other directors may have it in the same way. */
static void add_vs(const struct reconcile *r, const struct seen_vs *vs, struct director_part *ret)
{
	const char *service = NULL;
	const struct wanted_vs *w = wanted_find(r->wanted, &vs->key, &service);
	const enum director_role role = w ? director_shown_role(w) : ROLE_NONE;
	const struct ip *address = role == ROLE_NONE ? NULL : compiled_role_ip(wanted_compiled(r->wanted, service), &vs->key);

	if (role == ROLE_STANDBY)
		ips_set(&ret->lacks, address, true);
	else if (role == ROLE_ACTIVE && ips_have(r->facts.now.announced, address))
		ips_set(&ret->holds, address, true);
	else if (report_vs_shown(vs, w))
		ret->shares = true;
}

static void move_to_arena(struct ips *ips, struct arena *arena)
{
	CLEANUP(free_p) struct ip *list = ips->list.v;

	if (list)
		ips->list.v = arena_dup(arena, list, ips->list.n * sizeof(*list));
}

/* For a backend that it does not know, all addresses count. */
static struct director_part part_of(const struct reconcile *r, const struct backend *backend, struct arena *arena)
{
	const struct server_names names = *pass_server_names(r);
	struct director_part part = { 0 };
	const struct seen_vs *vs;

	MAP_EACH(&r->observed.vss, vs)
		if (has_or_had(r, vs, backend, &names, arena))
			add_vs(r, vs, &part);
	if (!part.holds.list.n && !part.lacks.list.n && !part.shares)
		MAP_EACH(&r->observed.vss, vs)
			add_vs(r, vs, &part);
	part.announces = r->facts.announced;
	part.announces.list.v = arena_dup(arena, part.announces.list.v, part.announces.list.n * sizeof(struct ip));
	move_to_arena(&part.holds, arena);
	move_to_arena(&part.lacks, arena);
	return part;
}

const struct ips *reconcile_own(const struct reconcile *r)
{
	return &r->facts.own;
}

struct director_part reconcile_director_part(const struct reconcile *r, const struct vs_key *key)
{
	const struct seen_vs *vs = observed_vs(&r->observed, key);
	struct director_part part = { 0 };

	if (vs)
		add_vs(r, vs, &part);
	return part;
}

struct view_director *director_view(const struct reconcile *r, const struct backend *backend, struct arena *arena)
{
	const struct view_director view = {
		.part = part_of(r, backend, arena),
		.partly_drained = operator_drains_have_part(&r->overrides.drains, backend),
	};

	return arena_dup(arena, &view, sizeof(view));
}
