/* A map keeps the order of its entries, so each map is also the queue of its timers. */
#include "core/health/samples.h"

/* Longer than a delayed ACK, and than a client waits to repeat its SYN, which is reported by itself. */
#define TCP_WAIT_MS 1100

struct sample {
	struct report sent;
	struct mono at; /* the next multiple of SAMPLE_TICK_MS */
};

static struct map *queue_of(struct outliers *o, const struct report *report)
{
	if (report->vs.proto == PROTO_UDP)
		return &o->samples[SAMPLES_UDP];
	return &o->samples[report->established ? SAMPLES_OPEN : SAMPLES_NEW];
}

static bool is_for(const void *sample, const void *rs)
{
	return rs_same(&((const struct sample *)sample)->sent.rs, rs);
}

static struct sample *find(struct outliers *o, const struct report *report)
{
	return map_find(queue_of(o, report), &report->rs, sizeof(report->rs), is_for);
}

static void drop(struct outliers *o, struct sample *sample)
{
	map_remove(queue_of(o, &sample->sent), &sample->sent.rs, sizeof(sample->sent.rs), sample);
	free(sample);
}

void samples_add(struct outliers *o, const struct report *sent)
{
	struct sample *sample;

	if (find(o, sent))
		return;
	sample = xmalloc(sizeof(*sample));
	*sample = (struct sample){ *sent, { (o->now.ms + SAMPLE_TICK_MS - 1) / SAMPLE_TICK_MS * SAMPLE_TICK_MS } };
	map_add(queue_of(o, sent), &sample->sent.rs, sizeof(sample->sent.rs), sample);
}

static void settle(struct outliers *o, const struct report *other)
{
	struct sample *sample = find(o, other);

	if (sample)
		drop(o, sample);
}

/* New and open connections fail for different reasons, but a packet of the backend answers both. */
void samples_settle(struct outliers *o, const struct report *other)
{
	struct report twin = *other;

	settle(o, other);
	twin.established = !other->established;
	if (other->sign != SIGN_UNANSWERED && other->sign != SIGN_ICMP)
		settle(o, &twin);
}

bool samples_take_unanswered(struct outliers *o, struct report *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(o->samples); i++) {
		struct sample *oldest = map_next(&o->samples[i], &(size_t){ 0 });

		if (!oldest || !outliers_elapsed(o, oldest->at, oldest->sent.vs.proto == PROTO_TCP ? TCP_WAIT_MS : PROBE_GAP_MS))
			continue;
		*ret = oldest->sent;
		ret->sign = SIGN_UNANSWERED;
		ret->sampled = true;
		drop(o, oldest);
		return true;
	}
	return false;
}
