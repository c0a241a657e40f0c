/* The journal's file and the lock beside it. Only for src/store; others use journal.h. */
#pragma once
#include "base/err.h"
#include "base/text.h"

struct journal_file {
	char *dir, *path; /* owned */
	int lock_fd, fd;  /* -1: not open; after a failed write, fd is not */
	int64_t size;     /* that the file should have */
};
void journal_file_init(struct journal_file *file, const char *run_dir); /* opens nothing */
void journal_file_fini(struct journal_file *file);

/* Creates the run directory and takes its lock, unless the lock is held and in its place. -EBUSY: another process has it. */
MUST_CHECK int journal_file_lock(struct journal_file *file, struct err *err);
bool journal_file_locked(const struct journal_file *file);
bool journal_file_has_owner(const char *run_dir); /* any process holds that lock */
bool journal_file_intact(const struct journal_file *file); /* it is open, in its place, and as long as we left it */

/* Calls each() for every line, without its newline, until it returns false. line NULL: bytes that cannot be a line. A last
 * line that a crash has cut short is left out: what it announces was never done. Returns 0 or a negative errno. */
MUST_CHECK int journal_file_read(const struct journal_file *file, bool (*each)(void *ctx, char *line), void *ctx);
MUST_CHECK int journal_file_replace(struct journal_file *file, const struct text *text, struct err *err); /* in one step */
MUST_CHECK int journal_file_append(struct journal_file *file, const struct text *text, struct err *err);
/* Gives the present file another name in its directory, under which it outlasts journal_file_replace(). */
MUST_CHECK int journal_file_keep(const struct journal_file *file, const char *name, struct err *err);
