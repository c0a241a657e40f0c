/* Records the kernel's answer to an operation in observed. No operation changes observed before its
 * answer is here. Pure. */
#pragma once
#include "core/plan/observed.h"
#include "core/plan/op.h"

struct ack {
	bool done;                  /* the kernel now has what the operation wanted, or its object is gone */
	bool foreign;               /* another program has this key, so nothing was made */
	bool drain_ended;
	enum drain_outcome outcome; /* drain_ended: how */
	bool had_outcome;           /* drain_ended: when it became empty in maintenance */
	bool by_checks;             /* drain_ended: as in struct drain */
	struct mono since;          /* drain_ended: when it began */
	uint32_t active, inactive;  /* OP_RS_ZERO, OP_RS_DEL: the last counts. If a limit or another pod ended the drain, these were cut */
};

/* Marks dirty what has to be planned again. What failed becomes stale, and is retried later. */
struct ack ack_record(struct observed *o, const struct op *op, struct op_result result, struct mono now);
