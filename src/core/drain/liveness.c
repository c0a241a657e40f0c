/* The transitions of the table in liveness.h. */
#include "core/drain/liveness.h"

#include <sys/param.h>
#include <sys/socket.h>

#define FIRST_TEST_MS 900 /* most backends close their idle connections as soon as they terminate */
#define EMPTY_ROUNDS 3
#define ROUNDS_IN_LIMIT 10 /* a lossy path gets this many chances */
#define FRESH_MS 3000      /* an older round cannot end a drain: the backend may be back */
#define REST_MIN_MS 10000
#define REST_MAX_MS 600000 /* less than the idle time after which a pod counts as gone */
#define REST_DOUBLINGS 2
#define COUNTERS_LAG_MS 2500 /* IPVS updates them every 2 s */
#define ACK_SIZE 32          /* a TCP header with timestamps */
#define SYN_SIZE 40

struct liveness liveness_begin(struct silence *silence, struct mono now)
{
	return (struct liveness){
		.silence = silence,
		.suspect_at = MONO_NEVER,
		.due = now,
		.counted_since = MONO_NEVER,
		.next_count = MONO_NEVER,
		.prompted_at = MONO_NEVER,
		.used_at = now,
	};
}

/* Nothing would show a packet of the backend once the last witness has left, so its clock stops. */
static void set_state(struct liveness *l, enum liveness_state state)
{
	l->silence->witnesses -= l->state >= LIVENESS_SILENT;
	l->silence->witnesses += state >= LIVENESS_SILENT;
	l->state = state;
	if (!l->silence->witnesses)
		l->silence->since = MONO_NEVER;
}

void liveness_end(struct liveness *l)
{
	set_state(l, LIVENESS_UNKNOWN);
}

void liveness_hurry(struct liveness *l, struct mono now)
{
	l->idle_done = false;
	l->rests = 0;
	if (l->state == LIVENESS_SILENT)
		l->due = now;
	if (l->state > LIVENESS_ALIVE)
		return;
	set_state(l, LIVENESS_UNKNOWN);
	l->doubt = DOUBT_UNTESTED;
	l->due = mono_after(now, FIRST_TEST_MS);
}

void liveness_suspect(struct liveness *l, struct mono at)
{
	if (mono_set(at) && mono_reached(l->suspect_at, at))
		return;
	l->suspect_at = at;
	if (l->state == LIVENESS_UNKNOWN && !l->rests)
		l->due = mono_min(l->due, at);
	l->next_count = mono_min(l->next_count, at);
}

bool liveness_is_needed(const struct liveness *l)
{
	return mono_set(l->suspect_at) || mono_set(liveness_silent_since(l));
}

/* Only its own counters show the packets of connections that have no mark. */
struct mono liveness_silent_since(const struct liveness *l)
{
	if (l->state < LIVENESS_SILENT || !mono_set(l->silence->since))
		return MONO_NEVER;
	return (struct mono){ MAX(l->silence->since.ms, l->counted_since.ms) };
}

struct mono liveness_dead_at(const struct liveness *l)
{
	return l->state == LIVENESS_DEAD && mono_reached(liveness_silent_since(l), l->due) ? l->due : MONO_NEVER;
}

/* IPVS counts ICMP errors as packets of the backend. One quotes a whole TCP header, or just 8 bytes if an old router sent it. */
static bool may_be_icmp(uint32_t size, uint32_t ip_header)
{
	return size == 2 * ip_header + 16 || (size > ip_header + SYN_SIZE && size <= 1280);
}

/* The packet may be seconds old, so it cancels no test. */
static void count_reply(struct liveness *l, struct mono now)
{
	l->data = DATA_NONE;
	silence_heard(l->silence, now);
	if (l->state == LIVENESS_UNKNOWN)
		set_state(l, LIVENESS_ALIVE);
}

void liveness_count(struct liveness *l, const struct rs_row *row, struct mono now)
{
	const bool first = !mono_set(l->counted_since);
	const uint32_t ip_header = row->key.ip.family == AF_INET ? 20 : 40;
	const uint32_t sent = first ? 0 : row->packets[0] - l->packets[0], back = first ? 0 : row->packets[1] - l->packets[1];
	const uint32_t prompts = MIN(back, l->prompts), replies = back - prompts;
	const uint32_t reply_bytes = row->bytes[1] - l->bytes[1] - prompts * (ip_header + 20);
	/* Of a client that a policy blocks. Where tests are needed, a SYN that fails soon ends that need. */
	const bool may_be_syns = row->attrs.weight && !l->needs_tests;

	if (first)
		l->counted_since = now;
	if (sent || back)
		l->used_at = now;
	if (sent && !may_be_syns && row->bytes[0] - l->bytes[0] > (uint64_t)sent * (ip_header + ACK_SIZE))
		l->data = DATA_IGNORED;
	if (replies && (l->untracked || !may_be_icmp(reply_bytes / replies, ip_header)))
		count_reply(l, now);
	else if (replies && l->data == DATA_IGNORED)
		l->data = DATA_SENT;
	if (l->state == LIVENESS_DEAD && !mono_set(liveness_dead_at(l)))
		set_state(l, LIVENESS_ALIVE);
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
	set_state(l, LIVENESS_SAMPLING);
	l->rounds = 0;
	return true;
}

static struct mono limit_end(const struct liveness *l, const struct liveness_settings *s)
{
	const struct mono since = liveness_silent_since(l);

	if (!mono_set(since) || !mono_set(s->limit_from))
		return MONO_NEVER;
	return (struct mono){ MAX(since.ms, s->limit_from.ms) + s->limit_ms };
}

void liveness_walked(struct liveness *l, const struct liveness_settings *s, struct mono now)
{
	switch (l->state) {
	case LIVENESS_SAMPLING:
		set_state(l, LIVENESS_TESTING);
		break;
	case LIVENESS_MARKING:
		set_state(l, LIVENESS_SILENT);
		l->silence->since = mono_min(l->silence->since, now);
		l->marked_at = now;
		break;
	case LIVENESS_CONFIRMING:
		set_state(l, mono_reached(limit_end(l, s), now) && !s->cuts_one_by_one ? LIVENESS_DEAD : LIVENESS_SILENT);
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
	const struct mono end = limit_end(l, s);

	l->due = mono_min(mono_after(began, MIN(s->limit_ms / ROUNDS_IN_LIMIT, SILENCE_ROUND_GAP_MS)), end);
	if (ignored && mono_reached(end, began) && !s->cuts_one_by_one)
		set_state(l, LIVENESS_CONFIRMING);
	else if (began.ms - l->marked_at.ms >= s->limit_ms + TCP_GAVE_UP_S * INT64_C(1000))
		liveness_give_up(l, s, l->untracked ? DOUBT_UNTRACKED : DOUBT_NO_KEEPALIVE, now);
	else if (ignored)
		l->silence->since = mono_min(l->silence->since, now);
}

void liveness_round(struct liveness *l, const struct liveness_settings *s, bool ignored, struct mono began, struct mono now)
{
	if (now.ms - began.ms > FRESH_MS)
		return;
	if (ignored)
		l->silence->ignored_at = now;
	ignored = ignored || l->data == DATA_IGNORED;
	l->data = DATA_NONE;
	if (l->state == LIVENESS_SILENT)
		go_on_in_silence(l, s, ignored, began, now);
	else if (ignored)
		set_state(l, LIVENESS_MARKING);
	else if (!s->tests_idle)
		liveness_give_up(l, s, DOUBT_UNTESTED, now);
	else if (++l->rounds == EMPTY_ROUNDS)
		liveness_give_up(l, s, l->untracked ? DOUBT_UNTRACKED : DOUBT_NO_KEEPALIVE, now);
}

bool liveness_resets(const struct liveness *l, const struct liveness_settings *s, struct mono began, struct mono now)
{
	return s->cuts_one_by_one && now.ms - began.ms <= FRESH_MS && mono_reached(limit_end(l, s), began);
}

static void end_test(struct liveness *l, enum liveness_state state, int64_t limit_ms, struct mono now)
{
	set_state(l, state);
	l->data = DATA_NONE;
	l->due = mono_after(now, MIN(MAX(limit_ms, REST_MIN_MS) << l->rests, REST_MAX_MS));
	l->rests += l->rests < REST_DOUBLINGS;
}

void liveness_answered(struct liveness *l, const struct liveness_settings *s, struct mono now)
{
	silence_heard(l->silence, now);
	l->idle_done = s->test_once && (l->idle_done || s->tests_idle);
	end_test(l, LIVENESS_ALIVE, s->limit_ms, now);
}

void liveness_give_up(struct liveness *l, const struct liveness_settings *s, enum doubt doubt, struct mono now)
{
	l->doubt = doubt;
	l->idle_done = l->idle_done || (s->tests_idle && l->state != LIVENESS_SAMPLING);
	end_test(l, LIVENESS_UNKNOWN, s->limit_ms, now);
}
