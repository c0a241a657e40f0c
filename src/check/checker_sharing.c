/* Sends equal checks of several Services once. They have the same phase, so they are due together. The first is their sender, and
 * the others get its result. Each keeps its own schedule and verdict, and none joins a check that has already begun. */
#include "check/checker_parts.h"

#include "base/hash.h"

#include <string.h>
#include <utlist.h>

uint64_t sharing_hash(const struct target *t)
{
	const char *const texts[] = { t->check.host, t->check.path, t->check.host_header, t->check.text, t->check.bytes };
	const struct rs_key to = target_destination(t);
	uint64_t hash = hash_bytes(HASH_START, &to, sizeof(to));

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		if (texts[i])
			hash = hash_bytes(hash, texts[i], strlen(texts[i]));
	return hash;
}

static bool sends_the_same(const void *entry, const void *phase)
{
	const struct target *a = entry, *b = (const void *)((const char *)phase - offsetof(struct target, phase));
	const struct rs_key to_a = target_destination(a), to_b = target_destination(b);

	return rs_equal(&to_a, &to_b) && check_equal(&a->check, &b->check);
}

void sharing_enqueue(struct target *t)
{
	struct checker *checker = t->checker;

	t->sender = map_find(&checker->unsent, &t->phase, sizeof(t->phase), sends_the_same);
	if (t->sender) {
		DL_APPEND(t->sender->sharers, t);
		return;
	}
	map_add(&checker->unsent, &t->phase, sizeof(t->phase), t);
	queue_wait(&checker->queue, &t->queued, checker->now);
}

void sharing_close(struct target *t)
{
	map_remove(&t->checker->unsent, &t->phase, sizeof(t->phase), t);
}

static void leave(struct target *sender, struct target *sharer)
{
	DL_DELETE(sender->sharers, sharer);
	sharer->sender = NULL;
}

struct target *sharing_take(struct target *sender)
{
	struct target *sharer = sender->sharers;

	if (sharer)
		leave(sender, sharer);
	return sharer;
}

void sharing_withdraw(struct target *t)
{
	struct checker *checker = t->checker;
	struct target *sharer;

	if (t->sender)
		leave(t->sender, t);
	if (t->queued.waits) {
		queue_end_wait(&checker->queue, &t->queued);
		sharing_close(t);
	}
	while ((sharer = sharing_take(t)))
		wheel_set(&checker->wheel, &sharer->timer, checker->now);
}
