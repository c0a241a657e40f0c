/* A system call that can take longer than a health check may wait, and that cannot be split. */
#pragma once
#include "base/pause.h"

/* Runs call on a thread of its own, and pauses until it has returned. call must do nothing but the system call, and save errno itself.
 * Without a pause function, or if no thread can be made, it is simply called. */
void long_call(const struct pause *pause, void (*call)(void *ctx), void *ctx);
