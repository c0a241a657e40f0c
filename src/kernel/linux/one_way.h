/* Call these after writing the filter, so that open connections fit its rules for direct routing. Private to this folder. */
#pragma once
#include "kernel/kernel.h"

struct kernel_linux;

void one_way_adopt_all(struct kernel_linux *l, const struct filter_rows *written);
/* For OP_FILTER and OP_MARK. */
void one_way_adopt_new(struct kernel_linux *l, const struct op *ops, size_t n, const struct op_result *results);
