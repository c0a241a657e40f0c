/* Reads UTF-8, and knows which characters a person cannot see. */
#include "base/printable.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

static size_t length_by_first_byte(unsigned char c)
{
	if (c < 0x80)
		return 1;
	if (c < 0xc2 || c > 0xf4)
		return 0;
	if (c < 0xe0)
		return 2;
	return c < 0xf0 ? 3 : 4;
}

size_t utf8_length(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;
	const size_t n = length_by_first_byte(s[0]);

	for (size_t i = 1; i < n; i++)
		if ((s[i] & 0xc0) != 0x80)
			return 0;
	if ((s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xf0 && s[1] < 0x90)) /* longer than needed */
		return 0;
	if ((s[0] == 0xed && s[1] > 0x9f) || (s[0] == 0xf4 && s[1] > 0x8f)) /* a surrogate, or beyond Unicode */
		return 0;
	return n;
}

unsigned utf8_rune(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;
	const size_t n = utf8_length(text);
	unsigned rune = n <= 1 ? s[0] : s[0] & (0x7fU >> n);

	for (size_t i = 1; i < n; i++)
		rune = rune << 6 | (s[i] & 0x3fU);
	return rune;
}

static bool is_control(unsigned rune)
{
	return rune < 0x20 || (rune >= 0x7f && rune < 0xa0);
}

static bool is_invisible(unsigned rune)
{
	static const unsigned ranges[][2] = {
		{ 0xa0, 0xa0 },     { 0xad, 0xad },     { 0x2000, 0x200f }, { 0x2028, 0x202f },
		{ 0x205f, 0x206f }, { 0x3000, 0x3000 }, { 0xfeff, 0xfeff },
	};

	for (size_t i = 0; i < ARRAY_SIZE(ranges); i++)
		if (rune >= ranges[i][0] && rune <= ranges[i][1])
			return true;
	return is_control(rune);
}

void printable_replace(char *text, char by)
{
	char *to = text;

	while (*text) {
		size_t n = utf8_length(text);

		if (!n) {
			if (is_control((unsigned char)*text))
				*text = '?';
			*to++ = *text++;
		} else if (is_control(utf8_rune(text))) {
			*to++ = by;
			text += n;
		} else {
			while (n--)
				*to++ = *text++;
		}
	}
	*to = 0;
}

size_t printable_escape_first(const char *text, char ret[PRINTABLE_TEXT])
{
	const size_t n = utf8_length(text);

	if (!n) {
		(void)snprintf(ret, PRINTABLE_TEXT, "\\x%02x", (unsigned char)*text);
		return 1;
	}
	if (is_invisible(utf8_rune(text))) {
		(void)snprintf(ret, PRINTABLE_TEXT, "\\u%04x", utf8_rune(text) & 0xffffU);
		return n;
	}
	memcpy(ret, text, n);
	ret[n] = 0;
	return n;
}

char *printable_escape(const char *text)
{
	CLEANUP(text_fini) struct text shown = { 0 };
	char one[PRINTABLE_TEXT];

	while (*text) {
		text += printable_escape_first(text, one);
		text_add_bytes(&shown, one, strlen(one));
	}
	return xstrdup(text_str(&shown));
}
