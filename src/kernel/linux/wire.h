/* kernel/wire.h for Linux. */
#pragma once
#include "kernel/wire.h"

/* Fails without CAP_NET_RAW. owned: (*ret)->v->free(*ret). */
MUST_CHECK int wire_linux_open(struct wire **ret, struct err *err);
