/* The transitions of the table in liveness.h. */
#include "core/drain/liveness.h"

#include <sys/param.h>
#include <sys/socket.h>

#define FIRST_TEST_MS 900 /* most backends close their idle connections as soon as they terminate */
#define EMPTY_ROUNDS 3
#define ROUNDS_IN_LIMIT 10 /* a lossy path gets this many chances */
#define ROUND_GAP_MAX_MS 10000
#define FRESH_MS 3000 /* an older round cannot end a drain: the backend may be back */
#define REST_MIN_MS 10000
#define REST_MAX_MS 600000 /* less than the idle time after which a pod counts as gone */
#define REST_DOUBLINGS 2
#define COUNTERS_LAG_MS 2500 /* IPVS updates them every 2 s */
#define ACK_SIZE 32          /* a TCP header with timestamps */
#define SYN_SIZE 40

struct liveness liveness_begin(struct mono now)
{
	return (struct liveness){ .due = mono_after(now, FIRST_TEST_MS), .silent_since = MONO_NEVER, .used_at = now };
}

/* IPVS counts ICMP errors as packets of the backend. One quotes a whole TCP header, or just 8 bytes if an old router sent it. */
static bool may_be_icmp(uint32_t size, uint32_t ip_header)
{
	return size == 2 * ip_header + 16 || (size > ip_header + SYN_SIZE && size <= 1280);
}

/* The packet may be seconds old, so it cancels no test. */
static void count_reply(struct liveness *l)
{
	l->data = DATA_NONE;
	l->silent_since = MONO_NEVER;
	if (l->state == LIVENESS_UNKNOWN || l->state == LIVENESS_DEAD)
		l->state = LIVENESS_ALIVE;
	else if (l->state == LIVENESS_CONFIRMING)
		l->state = LIVENESS_SILENT;
}

void liveness_count(struct liveness *l, const struct rs_row *row, bool first, struct mono now)
{
	const uint32_t ip_header = row->key.ip.family == AF_INET ? 20 : 40;
	const uint32_t sent = first ? 0 : row->packets[0] - l->packets[0], back = first ? 0 : row->packets[1] - l->packets[1];
	const uint32_t prompts = MIN(back, l->prompts), replies = back - prompts;
	const uint32_t reply_bytes = row->bytes[1] - l->bytes[1] - prompts * (ip_header + 20);

	if (sent || back)
		l->used_at = now;
	if (sent && row->bytes[0] - l->bytes[0] > (uint64_t)sent * (ip_header + ACK_SIZE))
		l->data = DATA_IGNORED;
	if (replies && (l->untracked || !may_be_icmp(reply_bytes / replies, ip_header)))
		count_reply(l);
	else if (replies && l->data == DATA_IGNORED)
		l->data = DATA_SENT;
	if (l->data == DATA_IGNORED && l->state <= LIVENESS_ALIVE)
		l->due = mono_min(l->due, mono_after(now, COUNTERS_LAG_MS));
	l->prompts = now.ms - l->prompted_at.ms > COUNTERS_LAG_MS ? 0 : l->prompts - prompts;
	for (int i = 0; i < 2; i++) {
		l->packets[i] = row->packets[i];
		l->bytes[i] = row->bytes[i];
	}
}

bool liveness_start(struct liveness *l, const struct liveness_settings *s, struct mono now)
{
	if (l->state > LIVENESS_ALIVE || !mono_reached(l->due, now) || (l->data == DATA_NONE && !s->tests_idle))
		return false;
	l->state = LIVENESS_SAMPLING;
	l->rounds = 0;
	return true;
}

void liveness_walked(struct liveness *l, const struct liveness_settings *s, struct mono now)
{
	switch (l->state) {
	case LIVENESS_SAMPLING:
		l->state = LIVENESS_TESTING;
		break;
	case LIVENESS_MARKING:
		l->state = LIVENESS_SILENT;
		l->silent_since = now;
		l->give_up_at = mono_after(now, s->limit_ms + TCP_GAVE_UP_S * INT64_C(1000));
		break;
	case LIVENESS_CONFIRMING:
		l->state = LIVENESS_DEAD;
		break;
	case LIVENESS_UNKNOWN:
	case LIVENESS_ALIVE:
	case LIVENESS_TESTING:
	case LIVENESS_SILENT:
	case LIVENESS_DEAD:
		return;
	}
	l->due = now;
}

bool liveness_is_ignored(const struct liveness *l, const struct flow *flow, bool keepalive_sent)
{
	return flow_is_open(flow) && (keepalive_sent || (flow->unanswered && l->data != DATA_NONE));
}

static void go_on_in_silence(struct liveness *l, const struct liveness_settings *s, bool ignored, struct mono began,
			     struct mono now)
{
	const struct mono end =
		mono_set(l->silent_since) && !s->only_measures ? mono_after(l->silent_since, s->limit_ms) : MONO_NEVER;

	l->due = mono_min(mono_after(began, MIN(s->limit_ms / ROUNDS_IN_LIMIT, ROUND_GAP_MAX_MS)), end);
	if (ignored && mono_reached(end, began))
		l->state = LIVENESS_CONFIRMING;
	else if (mono_reached(l->give_up_at, began))
		liveness_give_up(l, s, l->untracked ? DOUBT_UNTRACKED : DOUBT_NO_KEEPALIVE, now);
	else if (ignored && !mono_set(l->silent_since))
		l->silent_since = now;
}

void liveness_round(struct liveness *l, const struct liveness_settings *s, bool ignored, struct mono began, struct mono now)
{
	if (now.ms - began.ms > FRESH_MS)
		return;
	ignored = ignored || l->data == DATA_IGNORED;
	l->data = DATA_NONE;
	if (l->state == LIVENESS_SILENT)
		go_on_in_silence(l, s, ignored, began, now);
	else if (ignored)
		l->state = LIVENESS_MARKING;
	else if (!s->tests_idle)
		liveness_give_up(l, s, DOUBT_UNTESTED, now);
	else if (++l->rounds == EMPTY_ROUNDS)
		liveness_give_up(l, s, l->untracked ? DOUBT_UNTRACKED : DOUBT_NO_KEEPALIVE, now);
}

static void end_test(struct liveness *l, enum liveness_state state, int64_t limit_ms, struct mono now)
{
	l->state = state;
	l->data = DATA_NONE;
	l->silent_since = MONO_NEVER;
	l->due = mono_after(now, MIN(MAX(limit_ms, REST_MIN_MS) << l->rests, REST_MAX_MS));
	l->rests += l->rests < REST_DOUBLINGS;
}

void liveness_answered(struct liveness *l, const struct liveness_settings *s, struct mono now)
{
	l->idle_done = s->test_once && (l->idle_done || s->tests_idle);
	end_test(l, LIVENESS_ALIVE, s->limit_ms, now);
}

void liveness_give_up(struct liveness *l, const struct liveness_settings *s, enum doubt doubt, struct mono now)
{
	l->doubt = doubt;
	l->idle_done = l->idle_done || (s->tests_idle && l->state != LIVENESS_SAMPLING);
	end_test(l, LIVENESS_UNKNOWN, s->limit_ms, now);
}
