/* Operations in plain words, for `sluice plan`, the log and the history. Pure. */
#pragma once
#include "base/text.h"
#include "core/plan/op.h"

void op_add_effect(struct text *ret, const struct op *op); /* "backend gets no new connections" */
const char *op_why_text(const struct op *op);              /* "an operator drained it"; static; NULL: the effect says it all */
