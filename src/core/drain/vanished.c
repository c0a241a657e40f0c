/* Decides from conntrack's timeout alone, so it needs no memory, and a restart of sluice changes nothing. */
#include "core/drain/vanished.h"

#define GAVE_UP_S 130 /* TCP repeats a segment after 120 s at the latest */
#define PERIOD_S 60
#define MARGIN_S 15   /* for the duration of a sweep */

enum vanished_step vanished_judge(const struct flow *flow)
{
	if (!flow->stalled || flow->idle_s < GAVE_UP_S)
		return VANISHED_NOT;
	/* The sweep before has prompted it, and the next one may be too late. */
	if (flow->idle_s >= GAVE_UP_S + PERIOD_S + MARGIN_S && flow->tracked_s <= PERIOD_S + MARGIN_S)
		return VANISHED_END;
	return VANISHED_PROMPT;
}

int64_t vanished_period_ms(int64_t cost_us)
{
	const int64_t cheap_ms = cost_us * 50 / 1000; /* 2 % of a CPU */

	return cheap_ms > PERIOD_S * INT64_C(1000) ? cheap_ms : PERIOD_S * INT64_C(1000);
}
