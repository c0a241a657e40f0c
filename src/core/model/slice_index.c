/* Each bucket is a set of pointers. */
#include "core/model/slice_index.h"

void slice_index_fini(struct slice_index *index)
{
	for (size_t i = 0; i < SLICE_BUCKETS; i++)
		map_fini(&index->buckets[i]);
}

void slice_index_replace(struct slice_index *index, const struct slice *was, struct slice *is)
{
	const uintptr_t old_key = (uintptr_t)was, new_key = (uintptr_t)is;
	bool added[SLICE_BUCKETS] = { 0 }, removed[SLICE_BUCKETS] = { 0 };

	if (was == is)
		return;
	for (size_t i = 0; is && i < is->n_endpoints; i++) {
		const size_t bucket = slice_bucket(is->endpoints[i].node, &is->endpoints[i].ip);

		if (!added[bucket])
			map_add(&index->buckets[bucket], &new_key, sizeof(new_key), is);
		added[bucket] = true;
	}
	for (size_t i = 0; was && i < was->n_endpoints; i++) {
		const size_t bucket = slice_bucket(was->endpoints[i].node, &was->endpoints[i].ip);

		if (!removed[bucket])
			map_remove(&index->buckets[bucket], &old_key, sizeof(old_key), was);
		removed[bucket] = true;
	}
}
