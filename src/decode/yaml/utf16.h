/* Text files of Windows programs. */
#pragma once
#include "base/text.h"

/* If the text begins with a byte order mark of UTF-16, replaces it by the same text in UTF-8, without the mark. Invalid text
 * stays as it is, and the parser reports it. */
void utf16_decode(struct text *text);
