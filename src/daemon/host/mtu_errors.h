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
/* Has a firewall dropped the last one? conntrack cannot relate it to a connection, so its state is invalid. */
bool mtu_errors_are_blocked(const struct mtu_errors *errors);
void mtu_errors_close(struct mtu_errors *errors); /* may be NULL; the loop frees it */
