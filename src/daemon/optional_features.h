/* Finds out which optional features this node allows, and makes the reconciler with those. */
#pragma once
#include "daemon/calico_wait.h"
#include "reconcile/reconcile.h"

struct config;
struct second_try;

/* options: loses what does not work, which the reconciler then has as a problem. ret_second_try: stays if that is off.
 * owned: reconcile_free() */
struct reconcile *optional_features_open(const struct config *config, struct reconcile_options *options, struct kernel *kernel,
					 struct journal *journal, struct second_try **ret_second_try,
					 struct calico_wait *ret_calico);
