/* The limits for reads of the IPVS table. */
#include "core/drain/read_budget.h"

#define SAMPLE_MS 500       /* a shorter read says too little about the rest */
#define REMEMBER_MS 3600000 /* the count of entries leaves out other programs', which may have gone */
/* A read is given up early or, if the forecast holds, not at all. The limit for a wait's read leaves room for an error. */
#define FORECAST_FROM_MS 1250
#define FORECAST_UNTIL_MS 2000
#define FORECAST_MAX_MS 12000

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

void read_budget_begin(struct read_budget *budget)
{
	budget->read = budget->sample = (struct read_cost){ 0 };
}

void read_budget_note(struct read_budget *budget, struct read_cost slice)
{
	budget->read.rows += slice.rows;
	budget->read.us += slice.us;
	if (budget->sample.us / 1000 < SAMPLE_MS)
		budget->sample = budget->read;
}

static int64_t ns_per_row(struct read_cost cost)
{
	return cost.rows ? cost.us * 1000 / (int64_t)cost.rows : 0;
}

/* If rows get dearer, their average cost grows in a straight line. Growth of less than a quarter may be noise. */
static bool grows_too_fast(const struct read_budget *budget, uint64_t entries)
{
	const int64_t first_ns = ns_per_row(budget->sample), growth_ns = ns_per_row(budget->read) - first_ns;
	const int64_t rows = (int64_t)(budget->read.rows - budget->sample.rows);
	int64_t last_ns;

	if (!rows || growth_ns < first_ns / 4)
		return false;
	last_ns = first_ns + growth_ns * (int64_t)(entries - budget->sample.rows) / rows;
	return last_ns > FORECAST_MAX_MS * INT64_C(1000000) / (int64_t)entries;
}

bool read_budget_suffices(const struct read_budget *budget, enum drain_interest interest, uint64_t entries)
{
	const int64_t cost_ms = budget->read.us / 1000;

	if (cost_ms < SAMPLE_MS || !budget->read.rows || entries <= budget->read.rows)
		return cost_ms <= limits[interest].read_ms;
	if (cost_ms >= FORECAST_FROM_MS && cost_ms < FORECAST_UNTIL_MS && grows_too_fast(budget, entries))
		return false;
	/* Later rows are never cheaper than earlier ones. */
	return cost_ms * (int64_t)entries / (int64_t)budget->read.rows <= limits[interest].read_ms;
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
			(paid_at->ms > now.ms ? paid_at->ms - now.ms : 0) + budget->read.us * limits[interest].share / 1000;
		/* Reads for waits must not block those for views for days. */
		const int64_t most_ms = (limits[interest].burst_ms + limits[interest].read_ms) * limits[interest].share;

		*paid_at = mono_after(now, due_ms < most_ms ? due_ms : most_ms);
	}
	budget->ended_at = now;
}
