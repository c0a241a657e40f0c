/* The backlog, and the three ways to write it. */
#include "base/log_backlog.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define PATIENCE_MS 1000

/* -1: it is impossible. The master of a pseudo-terminal would become that of a new one. */
static int open_again(int fd)
{
	CLEANUP(free_p) char *path = xfmt("/proc/self/fd/%d", fd);
	unsigned number;

	if (ioctl(fd, TIOCGPTN, &number) == 0)
		return -1;
	return open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

void log_backlog_init(struct log_backlog *backlog, int fd)
{
	struct stat st = { 0 };

	*backlog = (struct log_backlog){ .fd = -1, .target = LOG_TARGET_PLAIN };
	(void)fstat(fd, &st);
	if (S_ISSOCK(st.st_mode)) {
		backlog->target = LOG_TARGET_SOCKET;
	} else if (S_ISFIFO(st.st_mode) || isatty(fd)) {
		backlog->fd = open_again(fd);
		backlog->target = backlog->fd < 0 ? LOG_TARGET_POLLED : LOG_TARGET_PLAIN;
	}
	if (backlog->fd < 0)
		backlog->fd = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

static size_t n_waiting(const struct log_backlog *backlog)
{
	return backlog->bytes.n - backlog->written;
}

static bool becomes_writable(const struct log_backlog *backlog, int timeout_ms)
{
	return poll(&(struct pollfd){ .fd = backlog->fd, .events = POLLOUT }, 1, timeout_ms) > 0;
}

static uint64_t count_lines(const char *lines, size_t n)
{
	uint64_t count = 0;

	for (size_t i = 0; i < n; i++)
		count += lines[i] == '\n';
	return count;
}

/* As write(2). A pipe that has room takes PIPE_BUF bytes at once. */
static ssize_t write_now(const struct log_backlog *backlog, const char *bytes, size_t n)
{
	switch (backlog->target) {
	case LOG_TARGET_PLAIN:
		break;
	case LOG_TARGET_SOCKET:
		return send(backlog->fd, bytes, n, MSG_DONTWAIT);
	case LOG_TARGET_POLLED:
		if (!becomes_writable(backlog, 0))
			return 0;
		n = MIN(n, PIPE_BUF);
		break;
	}
	return write(backlog->fd, bytes, n);
}

/* False: the reader has taken nothing. After an error, such as a full disk, the lines are lost. */
static bool write_some(struct log_backlog *backlog)
{
	const char *first = backlog->bytes.s + backlog->written;
	ssize_t n = write_now(backlog, first, n_waiting(backlog));

	if (n == 0 || (n < 0 && (errno == EAGAIN || errno == EINTR)))
		return false;
	if (n < 0) {
		n = (ssize_t)n_waiting(backlog);
		backlog->dropped += count_lines(first, (size_t)n);
	}
	backlog->written += (size_t)n;
	if (backlog->written >= n_waiting(backlog)) {
		backlog->bytes.n = n_waiting(backlog);
		memmove(backlog->bytes.s, backlog->bytes.s + backlog->written, backlog->bytes.n);
		backlog->written = 0;
	}
	return true;
}

/* A socket counts as writable only when it is nearly empty, so each wait ends with a write. False: the reader has stopped. */
static bool shrink_to(struct log_backlog *backlog, size_t size, int patience_ms)
{
	while (n_waiting(backlog) > size) {
		if (patience_ms)
			(void)becomes_writable(backlog, patience_ms);
		if (!write_some(backlog))
			return false;
	}
	return true;
}

void log_backlog_add(struct log_backlog *backlog, const char *lines, size_t n)
{
	if (backlog->unreported || !shrink_to(backlog, LOG_BACKLOG_MAX, PATIENCE_MS)) {
		backlog->dropped += count_lines(lines, n);
		backlog->unreported += count_lines(lines, n);
		return;
	}
	text_add_bytes(&backlog->bytes, lines, n);
	(void)shrink_to(backlog, 0, 0);
}

uint64_t log_backlog_flush(struct log_backlog *backlog)
{
	const uint64_t unreported = backlog->unreported;

	(void)shrink_to(backlog, 0, 0);
	if (n_waiting(backlog) > LOG_BACKLOG_MAX / 2)
		return 0;
	backlog->unreported = 0;
	return unreported;
}

void log_backlog_fini(struct log_backlog *backlog)
{
	(void)shrink_to(backlog, 0, PATIENCE_MS);
	text_fini(&backlog->bytes);
	close_p(&backlog->fd);
}
