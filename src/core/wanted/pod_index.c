/* A hash table like base/map, but the entries themselves are in its array. There is one for each
 * endpoint, and it is hardly larger than a pointer and an allocation would be.
 * It grows by one row at a time (linear hashing), so no call has to move a million entries. */
#include "core/wanted/pod_index.h"

#include "base/hash.h"

void pod_index_fini(struct pod_index *pods)
{
	free(pods->list.v);
	free(pods->rows.v);
	*pods = (struct pod_index){ 0 };
}

static uint64_t hash_of(uint8_t proto, const struct rs_key *at)
{
	const struct rs_key first = rs_first(at);

	return hash_bytes(hash_bytes(HASH_START, &proto, sizeof(proto)), &first, sizeof(first));
}

static uint32_t *row_of(const struct pod_index *pods, uint64_t at)
{
	const size_t row = (at ^ at >> 32) & pods->mask;

	return &pods->rows.v[row < pods->rows.n ? row : row & pods->mask / 2];
}

/* The new row takes its entries from the row whose index differs only in the highest bit. */
static void add_row(struct pod_index *pods)
{
	const size_t index = pods->rows.n;
	uint32_t *split, place;

	*vec_push(&pods->rows) = 0;
	pods->mask |= index;
	split = &pods->rows.v[index & pods->mask / 2];
	place = *split;
	*split = 0;
	while (place) {
		struct pod_entry *pod = &pods->list.v[place - 1];
		uint32_t *row = row_of(pods, pod->at), next = pod->next;

		pod->next = *row;
		*row = place;
		place = next;
	}
}

/* The link that leads to the entry: the head of its row, or next of the entry before it. It
 * contains 0 if there is no entry. */
static uint32_t *find(const struct pod_index *pods, uint64_t at)
{
	uint32_t *place = row_of(pods, at);

	while (*place && pods->list.v[*place - 1].at != at)
		place = &pods->list.v[*place - 1].next;
	return place;
}

static struct pod_entry *add(struct pod_index *pods, uint64_t at)
{
	uint32_t place = pods->free, *row;
	struct pod_entry *pod;

	if (!place) {
		add_row(pods);
		(void)vec_push(&pods->list);
		place = (uint32_t)pods->list.n;
	}
	pod = &pods->list.v[place - 1];
	if (place == pods->free)
		pods->free = pod->next;
	*pod = (struct pod_entry){ .at = at };
	row = row_of(pods, at);
	pod->next = *row;
	*row = place;
	return pod;
}

void pod_index_add(struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid)
{
	const uint64_t number = hash_of(proto, at);
	uint32_t place = pods->rows.n ? *find(pods, number) : 0;
	struct pod_entry *pod = place ? &pods->list.v[place - 1] : add(pods, number);

	if (!place) {
		pod->uid = uid;
		pod->generation = pods->generation;
	}
	if (pod->uid != uid) {
		pod->uid = pod->generation == pods->generation ? 0 : uid; /* two pods of one generation: the newer one is unknown */
		pod->generation = pods->generation;
		pod->as_uid = 0;
	}
	pod->listed++;
	pod->as_uid += pod->uid == uid;
}

void pod_index_remove(struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid)
{
	uint32_t *place = pods->rows.n ? find(pods, hash_of(proto, at)) : NULL, here;
	struct pod_entry *pod;

	if (!place || !*place)
		return;
	here = *place;
	pod = &pods->list.v[here - 1];
	if (pod->uid == uid && pod->as_uid && --pod->as_uid == 0)
		pod->uid = 0; /* only older pods are left */
	if (--pod->listed)
		return;
	*place = pod->next;
	pod->next = pods->free;
	pods->free = here;
}

bool pod_index_has(const struct pod_index *pods, uint8_t proto, const struct rs_key *at)
{
	return pods->rows.n && *find(pods, hash_of(proto, at));
}

bool pod_index_other(const struct pod_index *pods, uint8_t proto, const struct rs_key *at, uint32_t uid)
{
	uint32_t place = uid && pods->rows.n ? *find(pods, hash_of(proto, at)) : 0;
	const struct pod_entry *pod = place ? &pods->list.v[place - 1] : NULL;

	return pod && pod->uid && pod->uid != uid && pod->as_uid == pod->listed;
}
