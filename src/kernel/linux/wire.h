/* kernel/wire.h for Linux. */
#pragma once
#include "kernel/wire.h"

struct kernel;

/* Borrows k, of kernel_linux_open(). owned: (*ret)->v->free(*ret). */
MUST_CHECK int wire_linux_open(struct kernel *k, struct wire **ret, struct err *err);
/* Until then it sends no segment. Fails without CAP_NET_RAW. */
MUST_CHECK int wire_linux_open_raw(struct wire *w, struct err *err);
