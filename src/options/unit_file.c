/* Compares the words of the unit's environment file to those at the start. */
#include "options/unit_file.h"

#include "base/file.h"
#include "base/hash.h"
#include "base/text.h"
#include "options/environment_file.h"

#include <errno.h>
#include <string.h>

#define FILE_MAX (1u << 16)

/* Adds each word with a NUL after it, as in /proc/PID/cmdline. A missing file has none. */
static bool read_words(struct text *ret)
{
	CLEANUP(free_p) char *text = xzalloc(FILE_MAX);
	const ssize_t size = file_read(text, FILE_MAX, UNIT_FILE);
	struct words words = { 0 };
	struct arena *arena;
	struct err ambiguous;

	if (size < 0)
		return size == -ENOENT;
	arena = arena_new();
	(void)!environment_words(text, UNIT_VARIABLE, arena, &words, &ambiguous);
	for (size_t i = 0; i < words.list.n; i++)
		text_add_bytes(ret, words.list.v[i], strlen(words.list.v[i]) + 1);
	free(words.list.v);
	arena_free(arena);
	return true;
}

void unit_file_init(struct unit_file *file)
{
	CLEANUP(free_p) char *line = xzalloc(FILE_MAX);
	const ssize_t size = file_read(line, FILE_MAX, "/proc/self/cmdline");
	CLEANUP(text_fini) struct text words = { 0 };

	file->in_use = size > 0 && read_words(&words) && words.n && memmem(line, (size_t)size, words.s, words.n);
	file->digest = hash_bytes(HASH_START, text_str(&words), words.n);
}

bool unit_file_is_edited(const struct unit_file *file)
{
	CLEANUP(text_fini) struct text words = { 0 };

	return file->in_use && read_words(&words) && hash_bytes(HASH_START, text_str(&words), words.n) != file->digest;
}
