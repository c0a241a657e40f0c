/* Finds and frees the ramps of virtual servers. */
#include "core/weight/slow_start.h"

void slow_starts_fini(struct slow_starts *all)
{
	struct ramps *ramps;

	MAP_EACH(&all->vss, ramps)
		slow_starts_remove(all, ramps);
	map_fini(&all->vss);
}

static bool has_key(const void *ramps, const void *vs)
{
	return vs_cmp(&((const struct ramps *)ramps)->vs, vs) == 0;
}

struct ramps *slow_starts_find(const struct slow_starts *all, const struct vs_key *vs)
{
	return all->vss.n ? map_find(&all->vss, vs, sizeof(*vs), has_key) : NULL;
}

struct ramps *slow_starts_add(struct slow_starts *all, const struct vs_key *vs)
{
	struct ramps *ramps = xzalloc(sizeof(*ramps));

	*ramps = (struct ramps){ .vs = *vs, .next = MONO_NEVER };
	map_add(&all->vss, vs, sizeof(*vs), ramps);
	return ramps;
}

void slow_starts_remove(struct slow_starts *all, struct ramps *ramps)
{
	if (!ramps)
		return;
	map_remove(&all->vss, &ramps->vs, sizeof(ramps->vs), ramps);
	free(ramps->list.v);
	free(ramps);
}

static int ramp_order(const void *rs, const void *ramp)
{
	return rs_cmp(rs, &((const struct ramp *)ramp)->rs);
}

const struct ramp *ramps_find(const struct ramps *ramps, const struct rs_key *rs)
{
	return ramps && ramps->list.n ? bsearch(rs, ramps->list.v, ramps->list.n, sizeof(*ramps->list.v), ramp_order) : NULL;
}
