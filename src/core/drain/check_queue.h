/* Virtual servers by the time of their next check, so that the check of one does not visit the others. Pure. */
#pragma once
#include "base/mono.h"
#include "core/model/types.h"

struct queued_check {
	struct mono at;
	struct vs_key vs;
};
/* {0} is empty. owned: free(heap.v). */
struct check_queue {
	VEC(struct queued_check) heap;
};

void check_queue_add(struct check_queue *queue, struct queued_check check);
struct mono check_queue_due(const struct check_queue *queue);    /* of the first; MONO_NEVER: it is empty */
struct queued_check check_queue_take(struct check_queue *queue); /* the first, which must exist */
