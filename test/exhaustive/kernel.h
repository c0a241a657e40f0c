/* The kernel of the small world: what operations and clients do to it, and the checks of each
 * deletion. */
#pragma once
#include "core/plan/op.h"
#include "exhaustive/state.h"

/* Does the operation if the real kernel would; returns the kernel's answer. */
int kernel_do(struct kernel_model *k, const struct small_op *op);
/* Changes the weight, for the daemon or for another program. */
void kernel_weigh(struct kernel_rs *rs, int weight);

static inline unsigned clients_of(const struct kernel_rs *rs) { return rs->active + rs->inactive; }
static inline bool is_live(const struct kernel_model *k, int i) { return k->rs[i].present && k->rs[i].weight; }
