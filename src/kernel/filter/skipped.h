/* Counts the writes to packets that the kernel has skipped. */
#pragma once
#include "core/problem/skipped_writes.h"

/* Since the rules were last written; all 0 without them. Uses a socket of its own. */
MUST_CHECK int filter_count_skipped(struct skipped_counts *ret);
