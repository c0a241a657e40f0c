/* Converts UTF-16 to UTF-8. */
#include "decode/yaml/utf16.h"

#include <iconv.h>
#include <string.h>

bool utf16_has_mark(const char *text, size_t n)
{
	return n >= 2 && (memcmp(text, "\xfe\xff", 2) == 0 || memcmp(text, "\xff\xfe", 2) == 0);
}

/* gcc's analyzer takes the -1 of a failed iconv_open() for an allocation. */
#if __GNUC__ >= 10
#pragma GCC diagnostic ignored "-Wanalyzer-malloc-leak"
#endif

void utf16_decode(struct text *text)
{
	CLEANUP(free_p) char *utf8 = NULL;
	size_t n_from = text->n, room = 2 * text->n;
	char *from = text->s, *to;
	iconv_t converter;

	if (!utf16_has_mark(text->s, text->n))
		return;
	converter = iconv_open("UTF-8", "UTF-16");
	if (converter == (iconv_t)-1)
		return;
	to = utf8 = xmalloc(room);
	if (iconv(converter, &from, &n_from, &to, &room) != (size_t)-1) {
		text->n = 0;
		text_add_bytes(text, utf8, (size_t)(to - utf8));
	}
	(void)iconv_close(converter);
}
