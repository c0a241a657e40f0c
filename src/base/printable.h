/* Makes text safe to print: a terminal obeys control characters, also those from U+0080 to U+009F (C1). */
#pragma once
#include <stddef.h>

/* The length of the UTF-8 character at text; 0 if it is invalid or cut off. */
size_t utf8_length(const char *text);
unsigned utf8_rune(const char *text); /* its code point; the first byte if it is invalid */

/* For whole lines. Each control character becomes `by`; a byte that would be one in an 8-bit character set becomes '?'. */
void printable_replace(char *text, char by);

/* For names and values, which the reader has to recognize. A control character, a special blank or a mark for the direction
 * becomes an escape like \u200b, and a byte that is not UTF-8 one like \xe4. */
char *printable_escape(const char *text); /* owned: free() */
#define PRINTABLE_TEXT 8
size_t printable_escape_first(const char *text, char ret[PRINTABLE_TEXT]); /* one character; returns its length in text */
