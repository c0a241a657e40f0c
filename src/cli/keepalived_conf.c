/* A setting ends at the end of its line or at a brace. Its block may begin on a later line, and indentation means nothing. */
#include "cli/keepalived_conf.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>

#define BLANKS " \t\r\f\v"
#define DEPTH_MAX 32 /* of blocks and includes together; real files have under 10 */

struct reader {
	lvs_setting_fn *each;
	void *ctx;
	unsigned depth;
	struct err *err;
};

struct file {
	struct reader *reader;
	const char *path; /* absolute */
	const char *text, *at;
	unsigned line;
	struct text *rest;
	const char *kept; /* rest has all that is kept of the text before this */
	bool included;
	bool balances; /* it has such a setting */
};

int lvs_file_read(const char *path, char **ret, struct err *err)
{
	FILE *file = fopen(path, "re");
	CLEANUP(free_p) char *text = NULL;
	size_t size = 0;
	ssize_t n;
	int r = 0;

	if (!file)
		return err_set(err, -errno, "%s: %s", path, strerror(errno));
	n = getdelim(&text, &size, 0, file);
	if (ferror(file))
		r = err_set(err, -EIO, "%s: %s", path, strerror(errno));
	else if (n > 0 && !text[n - 1])
		r = err_set(err, -EINVAL, "%s: not a text file", path);
	else
		*ret = xstrdup(n > 0 ? text : "");
	(void)fclose(file);
	return r;
}

/* Skips blanks, comments and line ends. */
static void skip_space(struct file *f)
{
	for (;; f->at++, f->line++) {
		f->at += strspn(f->at, BLANKS);
		if (*f->at == '#' || *f->at == '!')
			f->at += strcspn(f->at, "\n");
		if (*f->at != '\n')
			return;
	}
}

/* The length of the word at p. A brace ends it, except in quotes and in a parameter like ${NAME}. */
static size_t word_length(const char *p, bool with_braces)
{
	const char *end = p;

	if (*p == '"' || *p == '\'') {
		for (end++; *end && *end != '\n' && *end != *p; end++)
			end += end[0] == '\\' && end[1] == *p;
		return (size_t)(end - p) + (*end == *p);
	}
	for (;;) {
		end += strcspn(end, with_braces ? BLANKS "\n#!" : BLANKS "\n#!{}");
		if (*end != '{' || end == p || end[-1] != '$')
			return (size_t)(end - p);
		end += strcspn(end, "}\n");
		end += *end == '}';
	}
}

/* The next word of this setting, without its quotes; "": there is none. owned: free() */
static char *take_word(struct file *f, bool with_braces)
{
	const char *word = f->at + strspn(f->at, BLANKS);
	const size_t n = word_length(word, with_braces);
	const bool quoted = n >= 2 && (*word == '"' || *word == '\'');

	if (n)
		f->at = word + n;
	return xfmt("%.*s", (int)(quoted ? n - 2 : n), word + quoted);
}

static void skip_words(struct file *f)
{
	for (const char *before = NULL; before != f->at;) {
		before = f->at;
		free(take_word(f, false));
	}
}

/* "$NAME=…", which a backslash continues on the next line. Returns false if there is none here. */
static bool skip_definition(struct file *f)
{
	const char *after_name = f->at + strcspn(f->at, BLANKS "=\n");

	if (*f->at != '$' || after_name[strspn(after_name, BLANKS)] != '=')
		return false;
	for (f->at += strcspn(f->at, "\n"); *f->at && f->at[-1] == '\\'; f->line++)
		f->at += 1 + strcspn(f->at + 1, "\n");
	return true;
}

/* Keeps the text before from, and drops that up to f->at. A line that this empties goes too. */
static void cut(struct file *f, const char *from)
{
	const char *begin = from, *end = f->at + strspn(f->at, BLANKS);

	while (begin > f->kept && strchr(BLANKS, begin[-1]))
		begin--;
	text_add_bytes(f->rest, f->kept, (size_t)(begin - f->kept));
	f->kept = (begin == f->text || begin[-1] == '\n') && *end == '\n' ? end + 1 : f->at;
}

static bool is_one_of(const char *word, const char *const *list)
{
	while (*list && strcmp(word, *list) != 0)
		list++;
	return *list;
}

static bool begins_balancing(const char *keyword)
{
	static const char *const keywords[] = { "virtual_server",   "virtual_server_group",
						"lvs_sync_daemon",  "lvs_sync_daemon_interface",
						"lvs_flush",        "lvs_flush_on_stop",
						"lvs_flush_onstop", NULL };

	return is_one_of(keyword, keywords);
}

static bool is_include(const char *keyword)
{
	static const char *const keywords[] = { "include", "includer", "includem", "includew", "includeb", "includea", NULL };

	return is_one_of(keyword, keywords);
}

static int fail(const struct file *f, const struct lvs_setting *s, const char *why)
{
	return err_set(f->reader->err, -EINVAL, "%s:%u: %.80s %s", s->file, s->line, s->keyword, why);
}

static int read_file(struct file *f, const struct lvs_setting *up);

/* A relative pattern counts from the folder of its file, so it becomes absolute in a file that may be inserted elsewhere. */
static int read_include(struct file *f, const struct lvs_setting *s, const char *from) /* NOLINT(misc-no-recursion) */
{
	const int n_folder = *s->value == '/' ? 0 : (int)(strrchr(f->path, '/') + 1 - f->path);
	CLEANUP(free_p) char *pattern = xfmt("%.*s%s", n_folder, f->path, s->value);
	CLEANUP(text_fini) struct text rest = { 0 };
	glob_t found = { 0 };
	bool balances = false;
	int r = 0;

	(void)glob(pattern, GLOB_BRACE | GLOB_MARK, NULL, &found);
	for (size_t i = 0; r == 0 && i < found.gl_pathc; i++) {
		struct file inner = { .reader = f->reader, .path = found.gl_pathv[i], .rest = &rest, .included = true };

		if (inner.path[strlen(inner.path) - 1] == '/')
			continue;
		text_add(&rest, "\n# from %s:\n", inner.path);
		r = read_file(&inner, s->up);
		balances = balances || inner.balances;
	}
	globfree(&found);
	if (r < 0 || s->balances || (!balances && !f->included))
		return r;
	if (balances && *from == '@')
		return fail(f, s, "has a condition, and its files have virtual servers");
	cut(f, from);
	if (balances)
		text_add(f->rest, "\n# was: include %s%s\n", s->value, rest.s);
	else
		text_add(f->rest, "%.*s %s %s\n", *from == '@' ? (int)word_length(from, false) : 0, from, s->keyword, pattern);
	f->balances = f->balances || balances;
	return 0;
}

static int read_setting(struct file *f, const struct lvs_setting *up);

/* Reads up to the end of the block, or with a block of another file or none, of this file. */
static int read_block(struct file *f, const struct lvs_setting *block) /* NOLINT(misc-no-recursion) */
{
	const bool open = block && block->file == f->path;
	int r = 0;

	for (skip_space(f); r == 0 && *f->at; skip_space(f)) {
		if (*f->at == '}') {
			f->at++;
			if (open)
				return 0;
		} else if (!skip_definition(f)) {
			r = read_setting(f, block);
		}
	}
	return r == 0 && open ? fail(f, block, "lacks its closing brace") : r;
}

/* Moves into the block that follows, if there is one. */
static bool enter_block(struct file *f)
{
	struct file ahead = *f;

	skip_space(&ahead);
	if (*ahead.at != '{')
		return false;
	f->at = ahead.at + 1;
	f->line = ahead.line;
	return true;
}

static int read_setting(struct file *f, const struct lvs_setting *up) /* NOLINT(misc-no-recursion) */
{
	struct reader *reader = f->reader;
	const char *from = f->at;
	CLEANUP(free_p) char *keyword = NULL, *value = NULL;
	const bool inside = up && up->balances;
	struct lvs_setting s;
	int r = 0;

	if (*from == '@') /* a condition on the host's name */
		f->at += word_length(from, false);
	keyword = take_word(f, false);
	value = take_word(f, is_include(keyword));
	skip_words(f);
	s = (struct lvs_setting){ f->path, f->line, keyword, value, up, inside || begins_balancing(keyword) };
	if ((*keyword == '$' || *keyword == '~') && (!up || inside))
		return fail(f, &s, "is a macro, which sluice does not expand");
	if (reader->depth == DEPTH_MAX)
		return fail(f, &s, "is nested too deeply");
	if (reader->each && !is_include(keyword))
		reader->each(reader->ctx, &s);
	reader->depth++;
	if (is_include(keyword))
		r = read_include(f, &s, from);
	else if (enter_block(f))
		r = read_block(f, &s);
	reader->depth--;
	if (s.balances && !inside) {
		cut(f, from);
		f->balances = true;
	}
	return r;
}

static int read_file(struct file *f, const struct lvs_setting *up) /* NOLINT(misc-no-recursion) */
{
	CLEANUP(free_p) char *text = NULL;
	int r = lvs_file_read(f->path, &text, f->reader->err);

	if (!text)
		return r;
	f->text = f->at = f->kept = text;
	f->line = 1;
	r = read_block(f, up);
	text_add(f->rest, "%s", f->kept);
	return r;
}

int keepalived_conf_read(const char *path, lvs_setting_fn *each, void *ctx, struct text *ret_rest, struct err *err)
{
	CLEANUP(free_p) char *here = *path == '/' ? NULL : get_current_dir_name();
	CLEANUP(free_p) char *absolute = xfmt("%s/%s", here ? here : "", path + (*path == '/'));
	struct reader reader = { .each = each, .ctx = ctx, .err = err };

	return read_file(&(struct file){ .reader = &reader, .path = absolute, .rest = ret_rest }, NULL);
}
