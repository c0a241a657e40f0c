/* Orders and paces the notices. Sends nothing itself. */
#include "core/drain/notices.h"

#define AT_ONCE 100
#define PAUSE_MS 4 /* with AT_ONCE: at most 25,000 notices a second */
#define WAITING_MAX 1000000
#define EXPIRING_GAP_MS 2000
#define EXPIRING_ROUNDS 55 /* a minute and more: the kernel's long timers are late by up to an eighth */

/* The time before a round; -1: there is none. The kernel needs some ms to flush the connections of a deleted server, and Linux
 * answers one such segment in half a second. */
static int64_t gap_ms(enum notice_cause cause, unsigned round)
{
	static const int64_t cut[] = { 20, 600, 2500 };

	if (cause == NOTICE_EXPIRING)
		return round < EXPIRING_ROUNDS ? EXPIRING_GAP_MS : -1;
	return round < ARRAY_SIZE(cut) ? cut[round] : -1;
}

size_t notices_add(struct notices *notices, struct notice_list *list, enum notice_cause cause, struct mono now)
{
	const size_t n = notices->n + list->rows.n <= WAITING_MAX ? list->rows.n : 0;

	if (n)
		*vec_push(&notices->batches) = (struct notice_batch){ *list, cause, .due = mono_after(now, gap_ms(cause, 0)) };
	else
		free(list->rows.v);
	notices->n += n;
	*list = (struct notice_list){ 0 };
	return n;
}

/* Clients that have heard nothing yet come first. */
static struct notice_batch *first_due(const struct notices *notices, struct mono now)
{
	struct notice_batch *first = NULL;

	for (size_t i = 0; i < notices->batches.n; i++) {
		struct notice_batch *batch = &notices->batches.v[i];

		if (mono_reached(batch->due, now) && (!first || batch->round < first->round))
			first = batch;
	}
	return first;
}

static void end_round(struct notices *notices, struct notice_batch *batch, struct mono now)
{
	const int64_t ms = gap_ms(batch->cause, ++batch->round);

	batch->next = 0;
	batch->due = mono_after(now, ms);
	if (ms >= 0)
		return;
	notices->n -= batch->list.rows.n;
	free(batch->list.rows.v);
	*batch = notices->batches.v[--notices->batches.n];
}

struct mono notices_send(struct notices *notices, notice_fn *send, void *ctx, struct mono now)
{
	struct mono due = MONO_NEVER;
	struct notice_batch *batch;
	size_t sent = 0;

	if (!notices->n)
		return MONO_NEVER;
	if (!mono_reached(notices->due, now))
		return notices->due;
	while (sent < AT_ONCE && (batch = first_due(notices, now))) {
		for (; sent < AT_ONCE && batch->next < batch->list.rows.n; sent++)
			send(ctx, &batch->list.rows.v[batch->next++], batch->cause, batch->round);
		if (batch->next == batch->list.rows.n)
			end_round(notices, batch, now);
	}
	if (sent)
		notices->due = mono_after(now, PAUSE_MS);
	for (size_t i = 0; i < notices->batches.n; i++)
		due = mono_min(due, notices->batches.v[i].due);
	return mono_set(due) && due.ms < notices->due.ms ? notices->due : due;
}

void notices_fini(struct notices *notices)
{
	for (size_t i = 0; i < notices->batches.n; i++)
		free(notices->batches.v[i].list.rows.v);
	free(notices->batches.v);
	*notices = (struct notices){ 0 };
}
