/* Text files of Windows programs. */
#pragma once
#include "base/text.h"

bool utf16_has_mark(const char *text, size_t n); /* a byte order mark */
/* If the text has that mark, replaces it by the same text in UTF-8, without the mark. Invalid text
 * stays as it is, and the parser reports it. */
void utf16_decode(struct text *text);
