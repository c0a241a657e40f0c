/* Answers reports of large packets with "fragmentation needed", where IPVS cannot (kernel/filter/steering.c). */
#pragma once
#include "base/err.h"

#include <uv.h>

struct kernel;
struct mtu_errors;
struct reconcile;

/* Borrows reconcile. Fails without CAP_NET_RAW, or if the kernel cannot report packets. owned: mtu_errors_close() */
MUST_CHECK int mtu_errors_open(uv_loop_t *loop, struct kernel *kernel, const struct reconcile *reconcile, struct mtu_errors **ret,
			       struct err *err);
void mtu_errors_close(struct mtu_errors *errors); /* may be NULL; the loop frees it */
