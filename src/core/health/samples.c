/* A list is enough: the packet filter's limits keep it below a few hundred, and most samples are settled at once. */
#include "core/health/samples.h"

/* Longer than a delayed ACK, and than a client waits to repeat its SYN, which is reported by itself. */
#define TCP_WAIT_MS 1100

static struct sampled *find(const struct outliers *o, const struct report *report)
{
	for (size_t i = 0; i < o->samples.n; i++) {
		const struct report *sent = &o->samples.v[i].sent;

		if (sent->vs.proto == report->vs.proto && rs_same(&sent->rs, &report->rs))
			return &o->samples.v[i];
	}
	return NULL;
}

static void drop(struct outliers *o, struct sampled *sample)
{
	*sample = o->samples.v[--o->samples.n];
}

void samples_add(struct outliers *o, const struct report *sent)
{
	if (!find(o, sent))
		*vec_push(&o->samples) = (struct sampled){ *sent, o->now };
}

void samples_settle(struct outliers *o, const struct report *other)
{
	struct sampled *sample = find(o, other);

	if (sample)
		drop(o, sample);
}

bool samples_take_unanswered(struct outliers *o, struct report *ret)
{
	for (size_t i = 0; i < o->samples.n; i++) {
		struct sampled *sample = &o->samples.v[i];

		if (!outliers_elapsed(o, sample->at, sample->sent.vs.proto == PROTO_TCP ? TCP_WAIT_MS : PROBE_GAP_MS))
			continue;
		*ret = sample->sent;
		ret->sign = SIGN_UNANSWERED;
		ret->sampled = true;
		drop(o, sample);
		return true;
	}
	return false;
}
