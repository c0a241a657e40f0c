/* The log's backlog with a pipe, a socket like journald's, and a terminal. A write that blocks makes these tests hang. */
#include "base/log_backlog.h"
#include "test/unit/support/unit.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <termios.h>

#define LINE 100 /* bytes */
#define MANY (3 * LOG_BACKLOG_MAX / LINE)

enum { READER, WRITER };

static void add_lines(struct log_backlog *backlog, int n)
{
	char line[LINE + 1];

	for (int i = 0; i < n; i++) {
		(void)snprintf(line, sizeof(line), "%0*d\n", LINE - 1, i);
		log_backlog_add(backlog, line, LINE);
	}
}

/* Returns how many whole lines the text has, or -1 unless they are the first ones, in order. */
static int count_lines(const struct text *text)
{
	int n = 0;

	for (size_t at = 0; at < text->n; at += LINE)
		if (text->n - at < LINE || text->s[at + LINE - 1] != '\n' || strtol(text->s + at, NULL, 10) != n++)
			return -1;
	return n;
}

static bool read_some(int fd, struct text *to)
{
	char bytes[4096];
	const ssize_t n = read(fd, bytes, sizeof(bytes));

	if (n > 0)
		text_add_bytes(to, bytes, (size_t)n);
	return n > 0;
}

static void open_terminal(int ret[2])
{
	struct termios raw;

	ret[READER] = posix_openpt(O_RDWR | O_NOCTTY);
	assert_true(ret[READER] >= 0 && grantpt(ret[READER]) == 0 && unlockpt(ret[READER]) == 0);
	ret[WRITER] = open(ptsname(ret[READER]), O_RDWR | O_NOCTTY);
	assert_int_equal(tcgetattr(ret[WRITER], &raw), 0);
	cfmakeraw(&raw);
	assert_int_equal(tcsetattr(ret[WRITER], TCSANOW, &raw), 0);
}

static void drop_and_recover(const int fds[2], struct log_backlog *backlog)
{
	CLEANUP(text_fini) struct text got = { 0 };
	uint64_t reported = 0;

	add_lines(backlog, MANY);
	assert_in_range(backlog->dropped, 1, MANY - LOG_BACKLOG_MAX / LINE);
	assert_int_equal(log_backlog_flush(backlog), 0);
	assert_false(fcntl(fds[WRITER], F_GETFL) & O_NONBLOCK);
	if (isatty(fds[WRITER]))
		assert_int_equal(tcflow(fds[WRITER], TCOON), 0);
	while (got.n < (MANY - backlog->dropped) * LINE) {
		reported += log_backlog_flush(backlog);
		if (poll(&(struct pollfd){ .fd = fds[READER], .events = POLLIN }, 1, 10) > 0)
			assert_true(read_some(fds[READER], &got));
	}
	assert_int_equal(reported, backlog->dropped);
	assert_int_equal(count_lines(&got), MANY - backlog->dropped);
	add_lines(backlog, 1);
	assert_int_equal(reported, backlog->dropped);
	log_backlog_fini(backlog);
	close(fds[READER]);
	close(fds[WRITER]);
}

static void a_full_pipe_loses_counted_lines(void **state)
{
	for (int is_polled = 0; is_polled < 2; is_polled++) {
		struct log_backlog backlog;
		int fds[2];

		assert_int_equal(pipe(fds), 0);
		log_backlog_init(&backlog, fds[WRITER]);
		if (is_polled) { /* as without /proc */
			assert_int_equal(dup2(fds[WRITER], backlog.fd), backlog.fd);
			backlog.target = LOG_TARGET_POLLED;
		}
		drop_and_recover(fds, &backlog);
	}
}

static void a_full_socket_loses_counted_lines(void **state)
{
	struct log_backlog backlog;
	int fds[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
	log_backlog_init(&backlog, fds[WRITER]);
	drop_and_recover(fds, &backlog);
}

/* Stopped as by Ctrl-S, or not read, as when its ssh connection hangs. */
static void a_terminal_loses_counted_lines(void **state)
{
	for (int is_stopped = 0; is_stopped < 2; is_stopped++) {
		struct log_backlog backlog;
		int fds[2];

		open_terminal(fds);
		if (is_stopped)
			assert_int_equal(tcflow(fds[WRITER], TCOOFF), 0);
		log_backlog_init(&backlog, fds[WRITER]);
		drop_and_recover(fds, &backlog);
	}
}

static void a_slow_reader_loses_nothing(void **state)
{
	struct log_backlog backlog;
	int fds[2], status;
	pid_t reader;

	assert_int_equal(pipe(fds), 0);
	reader = fork();
	if (reader == 0) {
		struct text got = { 0 };

		close(fds[WRITER]);
		while (read_some(fds[READER], &got))
			(void)usleep(500);
		_exit(count_lines(&got) != MANY);
	}
	log_backlog_init(&backlog, fds[WRITER]);
	add_lines(&backlog, MANY);
	log_backlog_fini(&backlog);
	close(fds[READER]);
	close(fds[WRITER]);
	assert_int_equal(waitpid(reader, &status, 0), reader);
	assert_int_equal(status, 0);
	assert_int_equal(backlog.dropped, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_full_pipe_loses_counted_lines),
		cmocka_unit_test(a_full_socket_loses_counted_lines),
		cmocka_unit_test(a_terminal_loses_counted_lines),
		cmocka_unit_test(a_slow_reader_loses_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
