/* Compares words letter by letter, for messages about misspelt names. */
#include "base/near_word.h"

#include "base/printable.h"

#include <string.h>

#define WORD_MAX 48

static size_t least(size_t a, size_t b)
{
	return a < b ? a : b;
}

static char lower(char c)
{
	return c >= 'A' && c <= 'Z' ? (char)(c - 'A' + 'a') : c;
}

static bool same(char a, char b)
{
	return lower(a) == lower(b);
}

/* Keyboards for East Asian languages also type wide letters, U+FF01 to U+FF5E. Gives them as ASCII. */
static void narrow(const char *text, char ret[3 * WORD_MAX + 1])
{
	size_t n = 0;

	while (*text && n < 3 * WORD_MAX) {
		const unsigned rune = utf8_rune(text);
		const bool wide = rune >= 0xff01 && rune <= 0xff5e;

		ret[n++] = (char)(wide ? rune - 0xff01 + '!' : (unsigned char)*text);
		text += wide ? utf8_length(text) : 1;
	}
	ret[n] = 0;
}

size_t word_distance(const char *a, const char *b)
{
	const size_t n = strlen(a), m = strlen(b);
	size_t rows[3][WORD_MAX + 1]; /* row i: the distance of the first i letters of a to each beginning of b */

	if (n > WORD_MAX || m > WORD_MAX)
		return SIZE_MAX;
	for (size_t j = 0; j <= m; j++)
		rows[0][j] = j;
	for (size_t i = 1; i <= n; i++) {
		size_t *row = rows[i % 3];
		const size_t *up = rows[(i - 1) % 3], *up2 = rows[(i + 1) % 3];

		row[0] = i;
		for (size_t j = 1; j <= m; j++) {
			row[j] = least(least(up[j], row[j - 1]) + 1, up[j - 1] + !same(a[i - 1], b[j - 1]));
			if (i > 1 && j > 1 && same(a[i - 1], b[j - 2]) && same(a[i - 2], b[j - 1]))
				row[j] = least(row[j], up2[j - 2] + 1);
		}
	}
	return rows[n % 3][m];
}

bool word_is_near(const char *text, const char *word)
{
	char ascii[3 * WORD_MAX + 1] = "";

	narrow(text, ascii);
	return word_distance(ascii, word) <= 1 + strlen(word) / 8;
}
