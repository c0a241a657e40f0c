/* A binary heap. */
#include "core/drain/check_queue.h"

void check_queue_add(struct check_queue *queue, struct queued_check check)
{
	size_t i = queue->heap.n;

	(void)vec_push(&queue->heap);
	for (; i && queue->heap.v[(i - 1) / 2].at.ms > check.at.ms; i = (i - 1) / 2)
		queue->heap.v[i] = queue->heap.v[(i - 1) / 2];
	queue->heap.v[i] = check;
}

struct mono check_queue_due(const struct check_queue *queue)
{
	return queue->heap.n ? queue->heap.v[0].at : MONO_NEVER;
}

struct queued_check check_queue_take(struct check_queue *queue)
{
	struct queued_check *v = queue->heap.v;
	const struct queued_check first = v[0], last = v[--queue->heap.n];
	size_t i = 0;

	for (size_t child = 1; child < queue->heap.n; i = child, child = 2 * i + 1) {
		child += child + 1 < queue->heap.n && v[child + 1].at.ms < v[child].at.ms;
		if (last.at.ms <= v[child].at.ms)
			break;
		v[i] = v[child];
	}
	v[i] = last;
	return first;
}
