/* The limits for reads of the IPVS table. */
#include "core/drain/read_budget.h"

#define SAMPLE_MS 500       /* a shorter read says too little about the rest */
#define REMEMBER_MS 3600000 /* the count of entries leaves out other programs', which may have gone */

static const struct {
	int64_t read_ms;  /* CPU time of one read */
	int64_t burst_ms; /* of reads in a row */
	int64_t share;    /* after that, one part in this many of a CPU */
} limits[INTERESTS] = {
	[INTEREST_VIEW] = { 1000, 1000, 100 },
	[INTEREST_WAIT] = { 15000, 40000, 10 },
};

bool read_budget_allows(const struct read_budget *budget, enum drain_interest interest, uint64_t entries, struct mono now)
{
	if (now.ms < budget->of[interest].forget_at.ms && entries >= budget->of[interest].too_many * 3 / 4)
		return false;
	return budget->of[interest].paid_at.ms - now.ms <= limits[interest].burst_ms * limits[interest].share;
}

/* Later rows are never cheaper than earlier ones. */
bool read_budget_suffices(const struct read_budget *budget, enum drain_interest interest, uint64_t entries, uint64_t rows)
{
	int64_t at_least_ms = budget->cost_us / 1000;

	if (at_least_ms >= SAMPLE_MS && rows && entries > rows)
		at_least_ms = at_least_ms * (int64_t)entries / (int64_t)rows;
	return at_least_ms <= limits[interest].read_ms;
}

void read_budget_give_up(struct read_budget *budget, enum drain_interest interest, uint64_t entries, struct mono now)
{
	for (enum drain_interest lesser = INTEREST_VIEW; lesser <= interest; lesser++) {
		budget->of[lesser].too_many = entries;
		budget->of[lesser].forget_at = mono_after(now, REMEMBER_MS);
	}
}

void read_budget_charge(struct read_budget *budget, struct mono now)
{
	for (enum drain_interest interest = INTEREST_VIEW; interest < INTERESTS; interest++) {
		struct mono *paid_at = &budget->of[interest].paid_at;
		const int64_t due_ms =
			(paid_at->ms > now.ms ? paid_at->ms - now.ms : 0) + budget->cost_us * limits[interest].share / 1000;
		/* Reads for waits must not block those for views for days. */
		const int64_t most_ms = (limits[interest].burst_ms + limits[interest].read_ms) * limits[interest].share;

		*paid_at = mono_after(now, due_ms < most_ms ? due_ms : most_ms);
	}
	budget->ended_at = now;
}
