/* Runs tests as processes, several at a time, each with a time limit, and prints the results.
 * Does not know about networks. */
#include "vm/harness/check.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>

#define LIMIT_S 240
#define TESTS_MAX 32 /* tests in parallel */
#define PAUSE_MAX_MS 200

/* A test that runs or ran. */
struct run {
	const struct check_test *test;
	pid_t pid;
	int out; /* the test's output; -1 after its end */
	struct text text;
	int64_t began_us;
	bool late;   /* its own watchdog did not end it */
	char dir[32];
};

static struct text notes; /* the test that this process runs */
static pthread_mutex_t ending = PTHREAD_MUTEX_INITIALIZER;
void (*check_explain)(void);
const char *check_dir = "/nonexistent";

void pause_ms(int ms)
{
	(void)poll(NULL, 0, ms);
}

void pause_between(int64_t began_us, int64_t asked_us)
{
	const int64_t now = now_us(), look_ms = (now - asked_us) / 1000;
	const int64_t ms = ((now - began_us) / 32 + (now - asked_us) * 15) / 1000;

	pause_ms(2 + (int)(look_ms + (ms < PAUSE_MAX_MS ? ms : PAUSE_MAX_MS)));
}

void check_fail(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	(void)pthread_mutex_lock(&ending); /* never unlocked: only the first failure is reported */
	(void)fputs("FAIL ", stdout);
	(void)vprintf(fmt, ap);
	(void)printf("\n%s", text_str(&notes));
	if (check_explain)
		check_explain();
	(void)fflush(stdout);
	va_end(ap);
	_exit(1);
}

void check_note(const char *fmt, ...)
{
	char line[512];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(line, sizeof(line), fmt, ap);
	va_end(ap);
	text_add(&notes, "     %s\n", line);
}

char *read_text(const char *path)
{
	struct text text = { 0 };
	char part[4096];
	ssize_t n;
	int fd = open(path, O_RDONLY | O_CLOEXEC);

	text_add(&text, "%s", "");
	while (fd >= 0 && (n = read(fd, part, sizeof(part))) > 0)
		text_add_bytes(&text, part, (size_t)n);
	if (fd >= 0)
		(void)close(fd);
	return text.s;
}

void write_text(const char *path, const char *text)
{
	const char *slash = strrchr(path, '/');
	CLEANUP(free_p) char *beside = xfmt("%.*s.%s.new", (int)(slash + 1 - path), path, slash + 1);
	FILE *file = fopen(beside, "we");

	need(file && fputs(text, file) >= 0 && fclose(file) == 0 && rename(beside, path) == 0, "write %s: %s", path, strerror(errno));
}

static int limit_of(const struct check_test *test)
{
	return test->limit_s ? test->limit_s : LIMIT_S;
}

static void *watchdog(void *test)
{
	pause_ms(limit_of(test) * 1000);
	check_fail("not finished after %d s", limit_of(test));
}

static void work(const struct check_test *test)
{
	pthread_t thread;

	if (pthread_create(&thread, NULL, watchdog, (void *)test) != 0)
		abort();
	test->run();
	(void)printf("%s", text_str(&notes));
	(void)fflush(stdout);
	_exit(0);
}

static void begin(struct run *run, const struct check_test *test)
{
	int ends[2];

	*run = (struct run){ .test = test, .began_us = now_us(), .dir = "/tmp/sluice-test-XXXXXX" };
	(void)fflush(stdout);
	if (pipe2(ends, O_CLOEXEC) < 0 || !mkdtemp(run->dir) || (run->pid = fork()) < 0)
		abort();
	run->out = ends[0];
	if (run->pid == 0) {
		check_dir = run->dir;
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)setpgid(0, 0);
		(void)dup2(ends[1], STDOUT_FILENO);
		(void)dup2(ends[1], STDERR_FILENO);
		work(test);
	}
	(void)close(ends[1]);
}

static void hear(struct run *run)
{
	char part[4096];
	ssize_t n = read(run->out, part, sizeof(part));

	if (n > 0) {
		text_add_bytes(&run->text, part, (size_t)n);
		return;
	}
	(void)close(run->out);
	run->out = -1;
}

static int remove_one(const char *path, const struct stat *st, int flag, struct FTW *ftw)
{
	return remove(path);
}

/* The text after a "FAIL " at the start of a line; NULL: none. Output of commands may come
 * before it. */
static const char *failure_in(const char *text)
{
	const char *line = text;

	while (line && strncmp(line, "FAIL ", 5) != 0)
		line = strchr(line, '\n') ? strchr(line, '\n') + 1 : NULL;
	return line ? line + 5 : NULL;
}

/* Prints its notes. Other output, such as a log, is printed only on failure. */
static void tell_passed(const struct check_test *test, double took, const char *text)
{
	size_t n;

	(void)printf("ok   %s (%.1f s)\n", test->name, took);
	for (const char *line = text; *line; line += n) {
		n = strcspn(line, "\n");
		n += line[n] == '\n';
		if (strncmp(line, "     ", 5) == 0)
			(void)fwrite(line, 1, n, stdout);
	}
}

static void tell_failed(const struct run *run, double took, int status)
{
	const char *text = text_str(&run->text), *why = failure_in(text);

	if (run->late)
		(void)printf("FAIL %s: not finished after %.0f s\n%s", run->test->name, took, text);
	else if (why)
		(void)printf("FAIL %s: %.*s\n%.*s%s", run->test->name, (int)strcspn(why, "\n"), why, (int)(why - 5 - text), text,
			     why + strcspn(why, "\n") + 1);
	else
		(void)printf("FAIL %s: ended with status 0x%x\n%s", run->test->name, (unsigned)status, text);
}

/* Reaps the process and prints its line. True: passed. */
static bool finish(struct run *run)
{
	double took = (double)(now_us() - run->began_us) / 1e6;
	bool passed;
	int status = 0;

	(void)kill(-run->pid, SIGKILL); /* processes that the test started */
	(void)waitpid(run->pid, &status, 0);
	(void)nftw(run->dir, remove_one, 16, FTW_DEPTH | FTW_PHYS);
	passed = WIFEXITED(status) && WEXITSTATUS(status) == 0 && !run->late;
	if (passed)
		tell_passed(run->test, took, text_str(&run->text));
	else
		tell_failed(run, took, status);
	(void)fflush(stdout);
	text_fini(&run->text);
	return passed;
}

/* Kills what remains of a finished test, and a test that its own watchdog did not end. */
static void watch_end(struct run *run)
{
	siginfo_t info = { .si_pid = 0 };
	double took = (double)(now_us() - run->began_us) / 1e6;

	run->late = run->late || took > limit_of(run->test) + 20;
	if (run->late || (waitid(P_PID, (id_t)run->pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid))
		(void)kill(-run->pid, SIGKILL);
}

static size_t step(struct run *runs, size_t n, unsigned *passed)
{
	struct pollfd fds[TESTS_MAX];
	size_t left = 0;

	for (size_t i = 0; i < n; i++)
		fds[i] = (struct pollfd){ .fd = runs[i].out, .events = POLLIN };
	(void)poll(fds, n, 100);
	for (size_t i = 0; i < n; i++) {
		if (fds[i].revents)
			hear(&runs[i]);
		watch_end(&runs[i]);
		if (runs[i].out >= 0) {
			runs[left++] = runs[i];
			continue;
		}
		*passed += finish(&runs[i]);
	}
	return left;
}

/* Which tests to run. */
struct choice {
	bool quick, more; /* only those without .more; only those with it */
	char **names;     /* only these; n 0: all */
	int n;
	bool except;      /* all but those names */
};

static bool chosen(const struct check_test *test, const struct choice *choice)
{
	if (test->more ? choice->quick : choice->more)
		return false;
	for (int i = 0; i < choice->n; i++)
		if (strcmp(test->name, choice->names[i]) == 0)
			return !choice->except;
	return choice->n == 0 || choice->except;
}

static int check_all(const struct check_test *tests, size_t n, size_t width, const struct choice *choice)
{
	struct run runs[TESTS_MAX];
	size_t running = 0, next = 0;
	unsigned total = 0, passed = 0;

	while (next < n || running) {
		while (next < n && running < width) {
			if (chosen(&tests[next], choice)) {
				begin(&runs[running++], &tests[next]);
				total++;
			}
			next++;
		}
		running = step(runs, running, &passed);
	}
	if (!total)
		(void)fprintf(stderr, "no test of that name\n");
	(void)printf("%u passed, %u failed\n", passed, total - passed);
	return !total ? 2 : passed != total;
}

static bool exists(const struct check_test *tests, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(tests[i].name, name) == 0)
			return true;
	return false;
}

int check_main(int argc, char **argv, const struct check_test *tests, size_t n)
{
	struct choice choice = { 0 };
	size_t width = 4;
	int option;

	while ((option = getopt(argc, argv, "j:lqmx")) != -1) {
		if (option == 'j' && atoi(optarg) >= 1 && atoi(optarg) <= TESTS_MAX) {
			width = (size_t)atoi(optarg);
		} else if (option == 'l') {
			for (size_t i = 0; i < n; i++)
				(void)puts(tests[i].name);
			return 0;
		} else if (option == 'q' || option == 'm') {
			choice.quick = option == 'q';
			choice.more = option == 'm';
		} else if (option == 'x') {
			choice.except = true;
		} else {
			(void)fprintf(stderr, "usage: %s [-j N] [-l] [-q|-m] [[-x] NAME...]\n", argv[0]);
			return 2;
		}
	}
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	choice.names = argv + optind;
	choice.n = argc - optind;
	for (int i = 0; i < choice.n; i++) {
		if (!exists(tests, n, choice.names[i])) {
			(void)fprintf(stderr, "no test is named %s; -l lists them\n", choice.names[i]);
			return 2;
		}
	}
	return check_all(tests, n, width, &choice);
}
