/* What is decided before anything is planned: which objects are held (I10), and which real servers have an address
 * that another pod has now (I8).
 *
 * The old pod's clients are prompted for an ACK. The new pod resets those connections, while a process that lives on keeps
 * them. A change of pods goes unnoticed if it happens while sluice is down. */
#include "core/plan/plan_parts.h"

/* I10 */
bool plan_holds(const struct wanted *wanted, const struct seen_vs *vs, const struct wanted_vs *w, bool hold)
{
	if (w)
		return hold || wanted_unread(wanted, vs->service);
	return !vs->listed && (hold || wanted_unread_keys(wanted, vs->service));
}

/* Marks an unwanted real server if another pod has its address. For wanted ones, plan_wanted_rs() compares the pods. */
static void supersede_rs(struct planner *p, struct seen_vs *vs, struct seen_rs *rs, const struct wanted_vs *w)
{
	if (!rs->listed && plan_holds(p->wanted, vs, w, p->set->hold))
		return;
	if (wanted_other_pod(p->wanted, vs->key.proto, &rs->key, rs->uid))
		seen_rs_supersede(p->observed, vs, rs);
}

static void supersede_rss(struct planner *p, struct seen_vs *vs)
{
	const struct wanted_vs *w = wanted_find(p->wanted, &vs->key, NULL);
	const size_t n = w ? w->n_rs : 0;

	for (size_t i = 0, j = 0; i < vs->n_rs;) {
		struct seen_rs *rs = &vs->rs[i];
		const int order = j == n ? -1 : rs_cmp_near(&rs->key, &w->rs[j].key);

		if (order < 0)
			supersede_rs(p, vs, rs, w);
		i += order <= 0;
		j += order >= 0;
	}
}

/* Since its last plan, all its unwanted real servers drain, and those that drain know whether they are wanted. */
static void supersede_drains(struct planner *p, struct seen_vs *vs)
{
	struct seen_rs *rs;

	SEEN_EACH_DRAIN(vs, rs) {
		const struct wanted_vs *w;

		if (rs->drain->wanted && !rs->key.second)
			continue;
		w = wanted_find(p->wanted, &vs->key, NULL);
		if (!w || rs->key.second || !wanted_vs_find(w, &rs->key))
			supersede_rs(p, vs, rs, w);
	}
}

void plan_pods(struct planner *p)
{
	struct seen_vs *vs;

	for (vs = p->observed->dirty_vss; vs; vs = vs->next_dirty)
		if (vs->present && vs->ours)
			supersede_rss(p, vs);
	if (!wanted_pods_changed(p->wanted, &p->observed->draining_at))
		return; /* the usual case: no new pod has the address of a drain */
	/* Slow with many drains: one such pod causes a scan of them all. */
	for (vs = p->observed->draining; vs; vs = vs->next_draining)
		if (!vs->dirty)
			supersede_drains(p, vs);
}
