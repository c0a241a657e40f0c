/* Chooses the connections of a round of keepalives, and the time of the next round. */
#include "core/drain/keepalives.h"

#include "base/hash.h"

#define FIRST_MS 900 /* most backends close their idle connections as soon as they terminate */
#define FIRST_MAX 2  /* connections of a first round, which most backends answer */
#define IDLE_S 2
#define USELESS_MAX 3
#define REST_MIN_MS 10000
#define REST_DOUBLINGS 2

struct keepalives keepalives_begin(struct mono now)
{
	return (struct keepalives){ .next = mono_after(now, FIRST_MS), .began = MONO_NEVER };
}

static uint32_t hash_of(const struct flow *flow)
{
	return (uint32_t)hash_bytes(hash_bytes(HASH_START, &flow->client, sizeof(flow->client)), &flow->port, sizeof(flow->port));
}

static void rest(struct keepalives *k, int64_t limit_ms, struct mono now)
{
	k->next = mono_after(now, (limit_ms > REST_MIN_MS ? limit_ms : REST_MIN_MS) << k->rests);
	k->rests += k->rests < REST_DOUBLINGS;
	k->rounds = k->silent = 0;
}

/* A keepalive behind data that the server lacks is inside its window, and gets no answer. Of a connection that
 * conntrack has picked up, it may not record the answer. */
static bool is_testable(const struct flow *flow)
{
	return flow->state == FLOW_ESTABLISHED && !flow->unanswered && !flow->picked_up;
}

/* Its client has answered an earlier round, and its server has not. */
static bool is_suspect(const struct flow *flow)
{
	return flow->server_quiet && !flow->client_quiet;
}

size_t keepalives_choose(struct keepalives *k, const struct flow *flows, size_t n, int64_t limit_ms, struct mono now,
			 size_t ret[KEEPALIVES_MAX])
{
	const size_t most = k->rounds ? KEEPALIVES_MAX : FIRST_MAX;
	size_t chosen = 0;

	for (size_t i = 0; i < n && chosen < most / 2; i++)
		if (is_testable(&flows[i]) && is_suspect(&flows[i]))
			ret[chosen++] = i;
	for (size_t left = n; left && chosen < most; left--) {
		const size_t i = k->cursor++ % n;

		if (is_testable(&flows[i]) && !is_suspect(&flows[i]) && flows[i].idle_s >= IDLE_S)
			ret[chosen++] = i;
	}
	if (!chosen) {
		rest(k, limit_ms, now);
		return 0;
	}
	k->began = now;
	k->next = MONO_NEVER;
	k->n_sent = 0;
	k->rounds += k->rounds < UINT8_MAX;
	return chosen;
}

bool keepalives_mark_all(const struct keepalives *k)
{
	return k->silent;
}

void keepalives_sent(struct keepalives *k, const struct flow *flow)
{
	if (mono_set(k->began) && k->n_sent < KEEPALIVES_MAX)
		k->sent[k->n_sent++] = hash_of(flow);
}

bool keepalives_was_sent(const struct keepalives *k, const struct flow *flow)
{
	const uint32_t hash = k->n_sent ? hash_of(flow) : 0;

	for (size_t i = 0; i < k->n_sent; i++)
		if (k->sent[i] == hash)
			return true;
	return false;
}

void keepalives_end(struct keepalives *k, enum keepalives_result result, int64_t limit_ms, struct mono now)
{
	k->began = MONO_NEVER;
	k->n_sent = 0;
	k->next = now;
	if (result == KEEPALIVES_USELESS) {
		/* Give up for good: each prompt renews the idle time by which such a drain has to end. */
		k->silent = 0;
		if (++k->useless >= USELESS_MAX)
			k->next = MONO_NEVER;
		return;
	}
	k->useless = 0;
	if (result == KEEPALIVES_SILENT || (result == KEEPALIVES_DISPUTED && !keepalives_mark_all(k)))
		k->silent += k->silent < UINT8_MAX;
	else if (k->once)
		k->next = MONO_NEVER;
	else
		rest(k, limit_ms, now);
}
