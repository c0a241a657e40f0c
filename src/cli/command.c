/* Messages and output of all commands. */
#include "cli/command.h"

#include "base/log.h"
#include "base/printable.h"
#include "cli/wrap.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>

#define SENTENCE_COLUMNS 100
#define SENTENCE_COLUMNS_MIN 50

#define SAY_PREFIX "sluice: "

static size_t columns_of(int fd)
{
	struct winsize size;

	return ioctl(fd, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

static void vsay(const char *fmt, va_list ap, const char *tail) __attribute__((format(printf, 1, 0)));
static void vsay(const char *fmt, va_list ap, const char *tail)
{
	const size_t width = columns_of(STDERR_FILENO);
	CLEANUP(text_fini) struct text wrapped = { 0 };
	CLEANUP(free_p) char *whole = NULL;
	char line[ERR_TEXT_MAX + 256];

	(void)vsnprintf(line, sizeof(line), fmt, ap);
	printable_replace(line, '?');
	whole = xfmt("%s%s", line, tail);
	wrap_sentence(&wrapped, whole, strlen(SAY_PREFIX), width);
	(void)fflush(stdout);
	(void)fprintf(stderr, SAY_PREFIX "%s\n", width ? text_str(&wrapped) : whole);
}

void say(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsay(fmt, ap, "");
	va_end(ap);
}

static void begin_error(void)
{
	(void)fflush(stdout); /* under systemd, both are one stream */
	(void)fputs(log_priority(LOG_ERROR), stderr);
}

int say_usage(const char *command, const char *fmt, ...)
{
	CLEANUP(free_p) char *tail = xfmt(" (see `sluice %s%s--help`)", command, *command ? " " : "");
	va_list ap;

	begin_error();
	va_start(ap, fmt);
	vsay(fmt, ap, tail);
	va_end(ap);
	return EXIT_USAGE;
}

int say_failed(const struct err *err)
{
	begin_error();
	say("%s", err->text);
	return EXIT_FAILED;
}

int put(const char *text)
{
	if (fputs(text, stdout) == EOF || fflush(stdout) == EOF) {
		say("write to standard output: %s", strerror(errno));
		return EXIT_FAILED;
	}
	return EXIT_DONE;
}

int put_text(struct text *text)
{
	int code = put(text_str(text));

	text_fini(text);
	return code;
}

int put_sentence(const char *sentence)
{
	struct text text = { 0 };

	wrap_sentence(&text, sentence, 0, terminal_columns());
	text_add(&text, "\n");
	return put_text(&text);
}

size_t terminal_columns(void)
{
	return columns_of(STDOUT_FILENO);
}

size_t terminal_rows(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

size_t sentence_columns(void)
{
	size_t n = terminal_columns();

	if (!n || n > SENTENCE_COLUMNS)
		return SENTENCE_COLUMNS;
	return n < SENTENCE_COLUMNS_MIN ? SENTENCE_COLUMNS_MIN : n;
}

void waiting_clear(void)
{
	if (isatty(STDOUT_FILENO))
		(void)put("\r\033[K");
}

sigset_t waiting_block_signals(void)
{
	struct sigaction hangup;
	sigset_t signals;

	(void)sigemptyset(&signals);
	(void)sigaddset(&signals, SIGINT);
	(void)sigaddset(&signals, SIGTERM);
	/* A blocked signal becomes pending even if it is ignored, as under nohup. */
	if (sigaction(SIGHUP, NULL, &hangup) == 0 && hangup.sa_handler != SIG_IGN)
		(void)sigaddset(&signals, SIGHUP);
	(void)sigprocmask(SIG_BLOCK, &signals, NULL);
	return signals;
}
