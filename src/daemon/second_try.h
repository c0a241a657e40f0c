/* Connects the outlier detection with the outside: reads the packet filter's reports, and makes the probes. */
#pragma once
#include "base/err.h"

struct checks;
struct kernel;
struct second_try;
struct source;
struct uv_loop_s;

/* Can this kernel hold refusals back, and may we listen to its reports? Changes nothing. owned: second_try_free(). */
MUST_CHECK int second_try_open(struct kernel *kernel, struct second_try **ret, struct err *err);
/* checks: borrowed; it gets the reports too, and wakes the reconciler. t NULL is fine. */
void second_try_start(struct second_try *t, struct uv_loop_s *loop, struct checks *checks, struct source *source);
void second_try_update(struct second_try *t); /* call it after each turn; NULL is fine */
void second_try_stop(struct second_try *t); /* NULL is fine */
void second_try_free(struct second_try *t); /* after the loop has closed its handles; NULL is fine */
