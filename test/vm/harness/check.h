/* Runs the tests of the programs in this folder. Each test runs in its own process, some in
 * parallel, and prints one line; the last line has the counts. need() and await() end a test as
 * failed. What a test built goes away with its process. */
#pragma once
#include "base/mono.h"
#include "base/text.h"

struct check_test {
	const char *name; /* what it proves, as words with dashes */
	void (*run)(void);
	int limit_s;      /* a test that takes longer fails; 0 = 240 */
	bool more;        /* not in the short list (-q): a long test, or another variant of one that is there */
};

/* Arguments: [-j N] [-l] [-q|-m] [NAME…]. Without names all tests run; -q leaves out those with
 * .more, -m runs only those. Returns main()'s exit status: 0 all passed, 1 some failed, 2 wrong
 * usage. */
int check_main(int argc, char **argv, const struct check_test *tests, size_t n);

/* Ends this test as failed. May be called from any thread. */
void check_fail(const char *fmt, ...) PRINTF(1, 2) __attribute__((noreturn));
/* Prints a line with the test's result, such as a measured value. */
void check_note(const char *fmt, ...) PRINTF(1, 2);
/* This test's own directory; removed after the test. */
extern const char *check_dir;
/* Called once if the test fails, to print what helps to understand it, such as the end of a log. */
extern void (*check_explain)(void);

#define need(condition, ...)                                                                          \
	do {                                                                                          \
		if (!(condition))                                                                     \
			check_fail(__VA_ARGS__);                                                      \
	} while (0)

/* Fails with the message if the condition does not hold within the limit. It may notice 0.2 s late:
 * to measure a time, use a watch (table.h) or the log. Only a look that began after the limit fails: an
 * earlier one may have spent the rest of the time waiting for a lost packet. */
#define await(limit_ms, condition, ...)                                                               \
	do {                                                                                          \
		const int64_t began_ = now_us(), await_end_ = began_ + (int64_t)(limit_ms) * 1000;    \
		for (int64_t asked_ = began_; !(condition); asked_ = now_us()) {                      \
			if (asked_ > await_end_)                                                      \
				check_fail(__VA_ARGS__);                                              \
			pause_between(began_, asked_);                                                \
		}                                                                                     \
	} while (0)

/* Fails as soon as the condition does not hold during this span. */
#define hold(span_ms, condition, ...)                                                                 \
	do {                                                                                          \
		const int64_t hold_end_ = now_us() + (int64_t)(span_ms) * 1000;                       \
		for (int64_t asked_ = now_us(); asked_ < hold_end_; asked_ = now_us()) {              \
			need(condition, __VA_ARGS__);                                                 \
			pause_between(asked_, asked_);                                                \
		}                                                                                     \
	} while (0)

static inline int64_t now_us(void) { return mono_cost_us(); }
void pause_ms(int ms); /* between two checks */
/* Between two looks at a condition: at least 2 ms, more the longer the wait and the last look have
 * taken. The emulator skips idle time, so the looks are all that a wait costs. */
void pause_between(int64_t began_us, int64_t asked_us);

/* The whole text of a file, "" if it is missing; owned: free(). */
char *read_text(const char *path);
/* Replaces a file atomically: writes a new one beside it and renames it, as careful editors do. */
void write_text(const char *path, const char *text);
