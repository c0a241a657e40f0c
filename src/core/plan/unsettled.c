/* One walk along both sorted lists. */
#include "core/plan/unsettled.h"

void unsettled_fini(struct unsettled *unsettled)
{
	free(unsettled->wanted.v);
	free(unsettled->seen.v);
}

static bool is_settled(const struct seen_rs *rs, const struct wanted_rs *want, const struct wanted_vs *w,
		       const struct weights *weights)
{
	const struct rs_attrs attrs = wanted_rs_attrs(w, want->weight);

	if (!rs->listed || rs->missed || rs->liveness || rs->forget || want->own)
		return false;
	if (weights->verdicts && weight_verdict(weights, &want->key)->cause)
		return false;
	return memcmp(&rs->attrs, &attrs, sizeof(attrs)) == 0 && rs->uid == want->uid &&
	       weight_wanted(weights, want).why == WEIGHT_WANTED;
}

void unsettled_find(const struct seen_vs *vs, const struct wanted_vs *w, const struct weights *weights, struct unsettled *ret)
{
	size_t i = 0, j = 0;

	ret->wanted.n = ret->seen.n = 0;
	while (vs->present && i < w->n_rs && j < vs->n_rs) {
		const struct wanted_rs *want = &w->rs[i];
		struct seen_rs *rs = &vs->rs[j];
		const int order = rs_cmp_near(&want->key, &rs->key);

		i += order <= 0;
		j += order >= 0;
		if (order == 0 && is_settled(rs, want, w, weights))
			continue;
		if (order <= 0)
			*vec_push(&ret->wanted) = want;
		if (order >= 0)
			*vec_push(&ret->seen) = rs;
	}
	while (i < w->n_rs)
		*vec_push(&ret->wanted) = &w->rs[i++];
	while (j < vs->n_rs)
		*vec_push(&ret->seen) = &vs->rs[j++];
}
