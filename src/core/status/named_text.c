/* Finds the addresses of servers in a sentence, and adds their names. */
#include "core/status/named_text.h"

#include "base/text.h"
#include "core/drain/operator_drain.h"
#include "core/model/server_names.h"

#include <string.h>

#define WORD_ENDS " ,;()=\n"

/* NULL: it is no address of a server. A virtual server or a range has a slash, and does not parse. */
static const char *find_name(const char *word, size_t n, const struct server_names *names)
{
	CLEANUP(free_p) char *copy = xfmt("%.*s", (int)n, word);
	struct rs_key at;

	if (backend_parse(copy, &at) < 0 && rs_parse_any(copy, &at) < 0)
		return NULL;
	return server_names_find(names, &at.ip);
}

/* At least 1. A command between backticks is one word, so that it can still be copied. */
static size_t word_length(const char *at)
{
	const char *tick = *at == '`' ? strchr(at + 1, '`') : NULL;
	const size_t n = strcspn(at, WORD_ENDS);

	if (tick)
		return (size_t)(tick + 1 - at);
	if (n <= 1)
		return 1;
	return strchr(".:", at[n - 1]) ? n - 1 : n;
}

const char *named_text(const char *text, const struct server_names *names, struct arena *arena)
{
	CLEANUP(text_fini) struct text named = { 0 };

	if (!text || !names->n)
		return text;
	while (*text) {
		const size_t n = word_length(text);
		const char *name = find_name(text, n, names);
		CLEANUP(free_p) char *label = name ? xfmt(" (%s)", name) : NULL;

		text_add_bytes(&named, text, n);
		text += n;
		if (label && strncmp(text, label, strlen(label)) != 0)
			text_add(&named, "%s", label);
	}
	return arena_strdup(arena, text_str(&named));
}
