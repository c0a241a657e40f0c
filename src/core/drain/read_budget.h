/* When may the IPVS table be read for a census, and for how long? Up to Linux 6.12, the kernel walks its hash table from the
 * start for each page of rows, so a read takes between microseconds and minutes of CPU time. Pure. */
#pragma once
#include "base/mono.h"
#include "core/drain/progress.h"

struct read_cost {
	uint64_t rows;
	int64_t us;
};

struct read_budget {             /* {0}: nothing was read yet */
	struct read_cost read;   /* of the running read, or the last one */
	struct read_cost sample; /* of its beginning */
	struct mono ended_at;
	struct {
		struct mono paid_at;   /* this share of a CPU covers the earlier reads by then */
		uint64_t too_many;     /* a read of this many entries did not finish, … */
		struct mono forget_at; /* … which counts until then */
	} of[INTERESTS];
};

/* entries: the size of the table, as far as it is known. */
bool read_budget_allows(const struct read_budget *budget, enum drain_interest interest, uint64_t entries, struct mono now);
void read_budget_begin(struct read_budget *budget);
void read_budget_note(struct read_budget *budget, struct read_cost slice);
/* Can the running read still finish? */
bool read_budget_suffices(const struct read_budget *budget, enum drain_interest interest, uint64_t entries);
void read_budget_give_up(struct read_budget *budget, enum drain_interest interest, uint64_t entries, struct mono now);
void read_budget_charge(struct read_budget *budget, struct mono now); /* for a read that has ended in any way */
