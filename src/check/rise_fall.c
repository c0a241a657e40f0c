/* The schedule of one backend's checks, and the verdict. */
#include "check/rise_fall.h"

#define SILENT_MS 1000 /* Linux sends one address no more than one ICMP error in this time */
#define ANSWERED_MS 3000

bool rise_fall_add(struct rise_fall *verdict, const struct check *check, bool passed, struct mono now)
{
	verdict->known = true;
	if (!verdict->first && passed != verdict->failing) {
		verdict->against = 0;
		return false;
	}
	if (!verdict->first && ++verdict->against < (passed ? check->rise : check->fall))
		return false;
	*verdict = (struct rise_fall){ .known = true, .failing = !passed, .since = now };
	return true;
}

/* The first time from at on that belongs to this phase of the interval. */
static struct mono slot(const struct check *check, uint64_t phase, struct mono at)
{
	int64_t offset = (int64_t)(phase % (uint64_t)check->interval_ms), late = (at.ms - offset) % check->interval_ms;

	return mono_after(at, late > 0 ? check->interval_ms - late : -late);
}

/* A check that returns to its phase comes after half an interval to one and a half, which can delay a detection. */
struct mono rise_fall_next(const struct rise_fall *verdict, const struct check *check, uint64_t phase, struct mono began, struct mono now)
{
	struct mono next;

	if (!mono_set(began))
		return verdict->first ? now : slot(check, phase, now);
	if (verdict->against && !verdict->failing && check->retry_ms)
		return mono_after(now, check->retry_ms);
	next = verdict->against ? mono_after(began, check->interval_ms < AGAIN_MS ? check->interval_ms : AGAIN_MS)
				: slot(check, phase, mono_after(began, (check->interval_ms + 1) / 2));
	return next.ms > now.ms ? next : now;
}

/* 3, 12 and 39 seconds after the first answer. With pauses that only double, these checks and the regular ones would often
 * reach the six in 30 seconds that `ufw limit` bans. */
struct mono rise_fall_early(struct mono began, struct mono answers_since)
{
	if (!mono_set(answers_since))
		return mono_after(began, SILENT_MS);
	if (began.ms < answers_since.ms)
		return mono_after(began, ANSWERED_MS);
	return mono_after(began, ANSWERED_MS + 2 * (began.ms - answers_since.ms));
}
