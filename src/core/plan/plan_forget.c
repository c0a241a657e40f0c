/* Decides how a standby drops its copies of a server's connections and sessions, once the active director is done with it.
 *
 * Copies go out of date: sync does not tell of a reset by the server, and never changes the server of a session. Only deleting
 * the real server ends them, and that ends both kinds. So for FORGET_AFFINITY the deletion waits until no connection is counted.
 * Until then the server sheds its sessions (plan_shedding.c), also after a fail-over. */
#include "core/plan/plan_parts.h"

#include "core/wanted/director.h"

static bool has_only_sessions(const struct seen_rs *rs)
{
	return rs->drain->on && rs->drain->sessions && rs->active == 0 && rs->inactive == 0;
}

/* A deletion changes how mh chooses, so it needs a reason. Sessions are only counted if they are kept. */
static bool may_have_copies(const struct seen_vs *vs, const struct seen_rs *rs)
{
	return !rs->drain->on || rs->drain->verdict != DRAIN_DRAINED || vs->attrs.flags & VS_FLAG_PERSISTENT;
}

bool forget_deletes(const struct planner *p, const struct seen_vs *vs, struct seen_rs *rs)
{
	const bool is_standby = p->weights.vs && director_is_standby(p->weights.vs);

	switch (rs->forget) {
	case FORGET_NOTHING:
		break;
	case FORGET_AFFINITY:
		return is_standby && has_only_sessions(rs);
	case FORGET_ALL:
		if (is_standby && may_have_copies(vs, rs))
			return true;
		rs->forget = FORGET_NOTHING;
		break;
	}
	return false;
}

/* After a fail-over, clients need the server more. */
bool forget_delays_adding(struct planner *p, struct seen_vs *vs)
{
	if (!vs->has_forgotten || mono_reached(vs->flushed_at, p->now) || !director_is_standby(p->weights.vs))
		return false;
	observed_dirty(p->observed, vs);
	wake_at(p, vs->flushed_at);
	return true;
}
