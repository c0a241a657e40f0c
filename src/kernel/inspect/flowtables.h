/* Tells whether the flowtables of nf_tables have changed, without reading any rule. */
#pragma once
#include "base/err.h"

/* ret: a number that changes with the flowtables, and with the number of rules that fill each. 0: no rule fills one.
 * Returns 0, or a negative errno. */
MUST_CHECK int flowtables_digest(uint64_t *ret);
