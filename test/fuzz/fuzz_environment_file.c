/* /etc/default/sluice. Its words are never longer than the file. */
#include "fuzz.h"

#include "base/text.h"
#include "options/environment_file.h"

#include <assert.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	CLEANUP(free_p) char *text = xfmt("%.*s", (int)n, n ? (const char *)data : "");
	struct arena *arena = arena_new();
	struct words words = { 0 };
	struct err err;
	size_t length = 0;

	(void)!environment_words(text, "A", arena, &words, &err);
	for (size_t i = 0; i < words.list.n; i++)
		length += strlen(words.list.v[i]) + 1;
	assert(length <= n);
	free(words.list.v);
	arena_free(arena);
	return 0;
}
