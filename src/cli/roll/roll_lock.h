/* Two rolls could each count on the server that the other is about to take, also across Services and directors. */
#pragma once
#include "base/err.h"

MUST_CHECK int roll_lock_take(const char *run_dir, int *ret_fd, struct err *err); /* until *ret_fd is closed */
