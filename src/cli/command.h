/* What all commands share: their description, messages and output. */
#pragma once
#include "options/option.h"

#include <signal.h>

enum exit_code { EXIT_DONE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_NOT_REACHED = 3 };

struct command {
	const char *name;
	const char *args;   /* "[NAMESPACE/NAME]"; NULL: none are taken */
	size_t max_args;
	const char *brief;  /* one line of `sluice --help` */
	const char *text;   /* paragraph of `sluice help NAME` */
	struct options options;
	/* Used instead of options_parse(), with the same contract. NULL: options_parse(). */
	int (*parse)(const struct options *options, void *target, int argc, char **argv, const char **args, size_t *ret_n_args, bool *ret_help,
		     struct err *err);
	size_t size;        /* of the struct that the options fill */
	/* target: that struct. Returns an enum exit_code. */
	int (*run)(void *target, const char *const *args, size_t n);
};

/* "sluice: SENTENCE" on standard error, wrapped on a terminal; control characters are replaced. */
void say(const char *fmt, ...) PRINTF(1, 2);
int say_failed(const struct err *err); /* returns EXIT_FAILED */
/* The same, and where to find help. Returns EXIT_USAGE. */
int say_usage(const char *command, const char *fmt, ...) PRINTF(2, 3);
/* Width of the terminal on standard output; 0: it is not a terminal, and lines may have any length. */
size_t terminal_columns(void);
size_t terminal_rows(void); /* the same for its height */
/* Width for wrapped prose: that of the terminal, within limits. */
size_t sentence_columns(void);
/* Writes to standard output and reports a failure. Returns an enum exit_code. */
int put(const char *text);
int put_text(struct text *text); /* frees it */
int put_sentence(const char *sentence); /* as a line, which is wrapped on a terminal */
void waiting_clear(void); /* removes a terminal's line of progress: call it before any other output */
/* From now on, the signals that interrupt a wait only make screen_interrupted() true. Returns them. */
sigset_t waiting_block_signals(void);
