/* The heart of sluice: when may a server of weight 0 be deleted? */
#include "core/drain/drain.h"

#include "core/model/policy.h"

#include <string.h>

const char *drain_verdict_word(enum drain_verdict verdict)
{
	return WORD_OF(DRAIN_VERDICTS, verdict);
}

const char *drain_outcome_text(enum drain_outcome outcome)
{
	static const char *const texts[OUTCOMES] = {
		[OUTCOME_EMPTY] = "no connection left",
		[OUTCOME_IDLE_EXPIRED] = "idle connections expired",
		[OUTCOME_LIMIT] = "limit reached",
		[OUTCOME_UNDRAINED] = "back in service",
		[OUTCOME_SUPERSEDED] = "another pod has its address",
		[OUTCOME_SERVICE_GONE] = "its Service was deleted",
		[OUTCOME_LOST] = "deleted by another program",
		[OUTCOME_DEAD] = "it answered no client",
		[OUTCOME_NOT_SERVING] = "it no longer serves",
	};

	return texts[outcome];
}

const char *drain_outcome_text_of(const char *word)
{
	for (enum drain_outcome outcome = 0; outcome < OUTCOMES; outcome++)
		if (strcmp(word, drain_outcome_word(outcome)) == 0)
			return drain_outcome_text(outcome);
	return word;
}

const char *drain_outcome_word(enum drain_outcome outcome)
{
	return WORD_OF(DRAIN_OUTCOMES, outcome);
}

static bool is_zero(const struct drain *drain, uint32_t active, uint32_t inactive)
{
	return drain->sessions == 0 && active == 0 && inactive <= (drain->ends_closed ? drain->closed : 0);
}

struct mono drain_limit(const struct drain *drain)
{
	return drain->override == OVERRIDE_NONE ? drain->limit_at : drain->override_at;
}

bool drain_has_answered(const struct drain *drain, int64_t within_ms, struct mono now)
{
	return mono_set(drain->answered_at) && now.ms - drain->answered_at.ms <= within_ms;
}

bool drain_is_at_rest(const struct drain *drain)
{
	return drain->parked && !drain->wanted && drain->verdict == DRAIN_DRAINED;
}

enum drain_verdict drain_judge(const struct drain *drain, uint32_t active, uint32_t inactive, struct mono now)
{
	bool counted = drain->counted_at.ms > drain->zeroed_at.ms; /* I2: a count from before weight 0 proves nothing */
	bool zero = counted && is_zero(drain, active, inactive);
	/* Two zeros are needed: a packet that was already past the scheduler when the weight changed may still open a connection. */
	bool proven = zero && mono_set(drain->zero_since) && drain->counted_at.ms - drain->zero_since.ms >= DRAIN_TWICE_MS;

	if ((drain->wanted || drain->parked) && proven)
		return DRAIN_DRAINED; /* before its limit: there is nothing to cut */
	if ((drain->parked || drain->has_outcome) && is_zero(drain, active, inactive))
		return proven ? DRAIN_DELETE : DRAIN_SETTLE; /* its limit may have passed long ago */
	if (mono_reached(drain->deadline, now))
		return DRAIN_FORCE;
	if (proven)
		return DRAIN_DELETE;
	return counted && !zero ? DRAIN_KEEP : DRAIN_SETTLE;
}

void drain_begin(struct drain *drain, struct mono since, struct mono now, int64_t limit_ms)
{
	*drain = (struct drain){
		.on = true,
		.since = since,
		.zeroed_at = now,
		.counted_at = MONO_NEVER,
		.zero_since = MONO_NEVER,
		.failed_since = MONO_NEVER,
		.limit_at = limit_ms == LIMIT_NONE ? MONO_NEVER : mono_after(now, limit_ms),
		.deadline = MONO_NEVER,
		.next_check = mono_after(now, DRAIN_TWICE_MS),
		.answered_at = MONO_NEVER,
		.expired_at = MONO_NEVER,
		.verdict = DRAIN_SETTLE,
	};
}

static void forget_proof(struct drain *drain)
{
	drain->closed = drain->closed_active = 0;
	drain->only_closed = drain->has_census = false;
	drain->progress = (struct drain_progress){ 0 };
}

void drain_again(struct drain *drain, struct mono now)
{
	drain->zeroed_at = now;
	drain->zero_since = MONO_NEVER;
	forget_proof(drain);
	drain->next_check = mono_after(now, DRAIN_TWICE_MS);
	drain->verdict = DRAIN_SETTLE;
}

/* After a first zero the second count follows at once. A server that was counted zero twice and is still there is kept by something
 * else (an operator drain, a failed deletion), so there is no hurry. */
static int64_t wait_ms(const struct drain *drain, int64_t period_ms)
{
	static const int64_t first[] = { 50, 250 };

	if (mono_set(drain->zero_since) && drain->counted_at.ms - drain->zero_since.ms < DRAIN_TWICE_MS)
		return DRAIN_TWICE_MS;
	return drain->checks <= ARRAY_SIZE(first) ? first[drain->checks - 1] : period_ms;
}

/* Slow checks fall on whole seconds, all together, because waking up costs more than a check. */
struct mono drain_check_after(struct mono counted_at, int64_t wait_ms)
{
	struct mono next = mono_after(counted_at, wait_ms);

	if (wait_ms >= DRAIN_PERIOD_MIN_MS)
		next.ms = (next.ms + DRAIN_PERIOD_MIN_MS / 2) / DRAIN_PERIOD_MIN_MS * DRAIN_PERIOD_MIN_MS;
	return next;
}

#define STRAGGLERS_MS 1000 /* packets that were past the scheduler when the weight became 0 have arrived by then */

void drain_note(struct drain *drain, uint32_t active, uint32_t inactive, struct mono counted_at, uint32_t active_before, int64_t period_ms)
{
	bool zero;

	drain->counted_at = counted_at;
	if (counted_at.ms <= drain->zeroed_at.ms)
		return;
	zero = is_zero(drain, active, inactive);
	if (!drain->counted) {
		drain->counted = true;
		drain->active_start = active;
		drain->inactive_start = inactive;
	} else if (zero && active_before > 0) {
		drain->dropped_at_once = true;
	} else if (active > active_before && counted_at.ms - drain->zeroed_at.ms > STRAGGLERS_MS && !drain->sessions) {
		drain->grew = true;
	}
	if (drain->checks < UINT8_MAX)
		drain->checks++;
	if (drain->awaited_checks && --drain->awaited_checks == 0)
		drain->interest = INTEREST_VIEW;
	drain->only_closed = active <= drain->closed_active && active + inactive <= drain->closed &&
			     (drain->closed || drain->only_closed);
	drain->closed = drain->only_closed ? active + inactive : 0;
	drain->closed_active = drain->only_closed ? active : 0;
	drain->has_census = drain->has_census && !drain->only_closed;
	if (!zero) {
		drain->zero_since = MONO_NEVER;
		drain->dropped_at_once = false;
	} else if (!mono_set(drain->zero_since)) {
		drain->zero_since = counted_at;
	}
	drain->next_check = drain_check_after(counted_at, wait_ms(drain, period_ms));
}

/* A proof that all connections are closed relies on no new one arriving. */
void drain_note_sessions(struct drain *drain, uint32_t sessions)
{
	drain->sessions = sessions;
	if (sessions)
		forget_proof(drain);
}

/* A packet that was past the scheduler when the weight changed may still make a session. */
bool drain_has_no_sessions(const struct drain *drain)
{
	return drain->sessions == 0 && drain->counted_at.ms - drain->zeroed_at.ms >= DRAIN_TWICE_MS;
}

#define AWAITED_CHECKS 20

void drain_take_interest(struct drain *drain, enum drain_interest interest)
{
	if (interest > drain->interest)
		drain->interest = interest;
	if (interest == INTEREST_WAIT)
		drain->awaited_checks = AWAITED_CHECKS;
}

void drain_all_closed(struct drain *drain, uint32_t all, uint32_t active, bool ends, struct mono now)
{
	drain->closed = all;
	drain->closed_active = active;
	drain->ends_closed = ends;
	drain->next_check = now;
}

int64_t drain_cost(int64_t smoothed_us, int64_t check_us)
{
	int64_t most = 2 * smoothed_us + 100;

	return smoothed_us + ((check_us < most ? check_us : most) - smoothed_us) / 8;
}

int64_t drain_period_ms(size_t n, int64_t cost_us)
{
	int64_t period_ms = (int64_t)n * cost_us * 150 / 1000;

	return period_ms > DRAIN_PERIOD_MIN_MS ? period_ms : DRAIN_PERIOD_MIN_MS;
}
