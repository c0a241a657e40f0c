/* Wraps sentences that have shell commands in them. A command stays on one line, however long, so that it can be pasted. */
#pragma once
#include "base/text.h"

/* The current line of ret has indent characters already, and further lines get as many blanks. width 0: no limit.
 * Control characters become '?'. */
void wrap_sentence(struct text *ret, const char *sentence, size_t indent, size_t width);
