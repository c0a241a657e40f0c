/* Files that are read or written in one piece. */
#pragma once
#include "base/mem.h"

/* Reads the first size - 1 bytes of the file, or all if there are fewer, and adds a NUL. fmt: its path. Returns the number of bytes, or a
 * negative errno; then ret is "". */
ssize_t file_read(char *ret, size_t size, const char *fmt, ...) PRINTF(3, 4);
/* Returns 0, or -1 with errno; that is ENOSPC if only a part was written. */
MUST_CHECK int file_write(int fd, const char *bytes, size_t n);
/* Replaces the file in one step, by way of PATH.new. durable: it outlasts a power failure. Returns 0, or -1 with errno. */
MUST_CHECK int file_replace(const char *path, mode_t mode, bool durable, const char *bytes, size_t n);
void file_sync_folder(const char *path); /* the one that has this file */
