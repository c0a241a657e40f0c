/* Parses keepalived.conf and the files that it includes into a tree of settings, and takes the load balancing out of its text. */
#pragma once
#include "cli/export/lvs_conf.h"

struct setting {
	const char *file;
	unsigned line;
	const char *keyword;
	const char *text;         /* all after the keyword, with its quotes. Parameters like $NAME are replaced */
	const char *const *words; /* of text, without their quotes */
	size_t n_words;
	bool has_block;
	bool conditional;             /* it, or an `include` in its block, depends on keepalived's --config-id */
	bool balances;                /* it belongs to load balancing, and not to VRRP */
	struct setting *first, *next; /* the first one in its block, and the next one beside it. Included files are inserted */
};
#define SETTING_EACH(s, block) for (const struct setting *s = (block)->first; s; s = s->next) /* NOLINT(bugprone-macro-*) */

static inline bool setting_is(const struct setting *s, const char *keyword)
{
	return strcmp(s->keyword, keyword) == 0;
}

/* "" if it has fewer. */
static inline const char *setting_word(const struct setting *s, size_t index)
{
	return index < s->n_words ? s->words[index] : "";
}

/* The last one with this keyword in the block, as keepalived uses that; NULL: none. */
const struct setting *setting_find(const struct setting *block, const char *keyword);

struct keepalived_file {
	struct setting top; /* its block is the file */
	/* The text without the settings that balance. There, an `include` of files with such settings is replaced by the rest of
	 * these files. owned, also after a failure: text_fini() */
	struct text rest;
};

/* text: the content of path. The settings are in arena. Fails if it cannot be sure of the blocks.
 * lookups NULL: it is the copy that keepalived has loaded. That has the included files already,
 * and is read as far as possible. */
MUST_CHECK int keepalived_parse(const char *path, const char *text, const struct lvs_lookups *lookups, struct arena *arena,
				struct keepalived_file *ret, struct err *err);
