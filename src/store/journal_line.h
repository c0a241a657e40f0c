/* Journal entries as text. Only for journal.c; others use journal.h. */
#pragma once
#include "store/journal.h"

/* A reader skips a line that begins so if it does not know the rest. Any other unknown line is damage.
 * Format 1 also allows these words before a known line. */
#define JOURNAL_OPTIONAL "-linger 0.0.0.0 -1 "

char *journal_line(const char *sign, const struct journal_entry *entry); /* sign: "+" adds an entry, "-" removes it; free() it */
/* The length of the part of a line (without sign) that identifies the entry: its kind and keys. */
size_t journal_name(const char *line);
/* Format 1 has lines about marks with a protocol, like FWM:1543503873/tcp. No key stands for those, and they are no damage. */
bool journal_is_retired(const char *line);
/* The inverse; modifies line. False: not an entry. */
MUST_CHECK bool journal_parse(char *line, bool *ret_forget, struct journal_entry *ret);
