/* Writes the daemon's log without waiting for its reader, who may be a container runtime that is down, journald, or a stopped
 * terminal. What the reader does not take at once waits in a backlog. If that is full, a write waits as long as the reader goes
 * on reading. After a second without progress, lines are dropped and counted, until half of the backlog is free. */
#pragma once
#include "base/text.h"

#include <stdint.h>

#define LOG_BACKLOG_MAX (1 << 20) /* bytes */

/* How to write without blocking. O_NONBLOCK on the given descriptor would also affect the other processes that share it. */
enum log_target {
	LOG_TARGET_PLAIN, /* a regular file, or a pipe or terminal that was opened again with O_NONBLOCK */
	LOG_TARGET_SOCKET,
	LOG_TARGET_POLLED, /* it could not be opened again, so only poll() tells */
};

struct log_backlog {
	int fd; /* owned */
	enum log_target target;
	struct text bytes;
	size_t written;      /* of bytes */
	uint64_t dropped;    /* lines, since the start */
	uint64_t unreported; /* of those. While there are any, all lines are dropped */
};

void log_backlog_init(struct log_backlog *backlog, int fd);
void log_backlog_fini(struct log_backlog *backlog); /* writes the rest first, as long as the reader goes on reading */
void log_backlog_add(struct log_backlog *backlog, const char *lines, size_t n);
/* Writes what the reader takes now. If lines were dropped and there is room again, returns their number, once. Otherwise 0. */
uint64_t log_backlog_flush(struct log_backlog *backlog);
