/* Reads and writes files from buffers of the caller. */
#include "base/file.h"

#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>

ssize_t file_read(char *ret, size_t size, const char *fmt, ...)
{
	CLEANUP(free_p) char *path = NULL;
	CLEANUP(close_p) int fd = -1;
	size_t used = 0;
	ssize_t n = 0;
	va_list ap;

	*ret = 0;
	va_start(ap, fmt);
	if (vasprintf(&path, fmt, ap) < 0)
		abort();
	va_end(ap);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	while (used < size - 1 && (n = read(fd, ret + used, size - 1 - used)) > 0)
		used += (size_t)n;
	if (n < 0)
		used = 0;
	ret[used] = 0;
	return n < 0 ? -errno : (ssize_t)used;
}

int file_write(int fd, const char *bytes, size_t n)
{
	errno = ENOSPC;
	return write(fd, bytes, n) == (ssize_t)n ? 0 : -1;
}

void file_sync_folder(const char *path)
{
	CLEANUP(free_p) char *copy = xstrdup(path);
	CLEANUP(close_p) int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd >= 0)
		(void)fsync(fd);
}

int file_replace(const char *path, mode_t mode, bool durable, const char *bytes, size_t n)
{
	CLEANUP(free_p) char *draft = xfmt("%s.new", path);
	CLEANUP(close_p) int fd = -1;

	(void)unlink(draft);
	fd = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
	if (fd < 0 || fchmod(fd, mode) < 0 || file_write(fd, bytes, n) < 0 || (durable && fsync(fd) < 0) ||
	    rename(draft, path) < 0) {
		const int error = errno;

		(void)unlink(draft);
		errno = error;
		return -1;
	}
	if (durable)
		file_sync_folder(path);
	return 0;
}
