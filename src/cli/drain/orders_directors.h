/* The orders of orders.h, for several directors. Both block the signals of waiting_block_signals(). */
#pragma once
#include "base/err.h"
#include "core/drain/operator_drain.h"

struct json_t;

/* All get the drain, or else those that have got it lose it again. If that fails too, a message names them. */
MUST_CHECK int directors_drain(const struct drain_order *order, struct json_t **ret_answer, struct err *err);
/* Succeeds also if no director has drained a backend that is in service. Warns of one that does not answer. */
MUST_CHECK int directors_undrain(const struct backend *backend, int64_t drained_at_ms, struct err *err);
