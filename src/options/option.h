/* Command line options as a table, which is used for parsing, for --help and to check the man pages. */
#pragma once
#include "base/err.h"
#include "base/text.h"

struct arena;

enum option_type {
	OPTION_BOOL,   /* bool; --x, --x=false */
	OPTION_TEXT,   /* const char *; borrowed from argv or the row */
	OPTION_NUMBER, /* int, 0 to 100000000 */
	OPTION_SIGNED, /* the same, also below 0 */
	OPTION_SPAN,   /* int64_t, milliseconds; "30s", "1m30s" */
};
struct option_row {
	const char *name;     /* long name without dashes; a single letter is a short name too */
	char letter;          /* short name, 0 = none */
	enum option_type type;
	unsigned only;        /* bits of the commands that have it; 0: all */
	size_t offset;        /* offset of the member that it sets */
	const char *value;    /* the value's name in --help, like "DIR"; NULL for OPTION_BOOL */
	const char *standard; /* the default; NULL: false, NULL or 0 */
	const char *choices;  /* OPTION_TEXT: the allowed values, like "table|json"; "" is the default one; NULL: any */
	const char *help;     /* one sentence without a full stop; --help adds the default, unless it says "by default" */
};
/* A title in --help, above the option with this name. */
struct option_group {
	const char *first, *title;
};
/* The options of one command. */
struct options {
	const struct option_row *rows; /* the last one has no name */
	unsigned only;        /* bit of the command; 0: all rows */
	struct arena **texts; /* where lists ("CIDR,...") are joined that are given more than once; NULL: the last one counts */
	const struct option_group *groups; /* in the order of rows, ended by an empty one; NULL: none */
	bool *given;          /* set for each row that the command line has; may be NULL, but not with texts */
};

/* Loops over the options that the command has. */
#define OPTIONS_EACH(options, row) for (const struct option_row *row = options_next((options), (options)->rows); row; row = options_next((options), row + 1))
const struct option_row *options_next(const struct options *options, const struct option_row *row); /* the first one from row on; NULL: none */

/* Sets every member to its default, then parses argv from argv[1] on. Other arguments go to args, which has room for argc pointers. "--" ends
 * the options. --help and -h end the parsing and set ret_help. -EINVAL: err names the option. */
MUST_CHECK int options_parse(const struct options *options, void *target, int argc, char **argv, const char **args,
			     size_t *ret_n_args, bool *ret_help, struct err *err);

/* Sets the member of one row; borrows a text. -EINVAL: err says what is wrong with the value, without the option's name. */
MUST_CHECK int option_set(const struct option_row *row, void *target, const char *value, struct err *err);
/* Sets it to its default. */
void option_reset(const struct option_row *row, void *target);
/* Adds its value in the form that option_set() takes. */
void option_value(const struct option_row *row, const void *target, struct text *ret);

/* The list of options for --help, in lines of at most width characters. */
void options_help(const struct options *options, size_t width, struct text *ret);
