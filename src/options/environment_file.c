/* The syntax of an environment file, and how systemd splits a value into words. Nothing is expanded. */
#include "options/environment_file.h"

#include "base/text.h"

#include <errno.h>
#include <string.h>

#define BLANKS " \t"
#define LINE_ENDS "\r\n"

enum comments {
	COMMENTS_END,   /* with their line, since systemd 254 */
	COMMENTS_GO_ON, /* after a backslash */
};

static bool is_one_of(char c, const char *set)
{
	return c && strchr(set, c);
}

/* Each of these functions returns the text after the part that it reads. */
static const char *skip_comment(const char *at, enum comments comments)
{
	for (; *at && !is_one_of(*at, LINE_ENDS); at++)
		if (comments == COMMENTS_GO_ON && at[0] == '\\' && at[1])
			at++;
	return at;
}

static const char *read_single_quoted(const char *at, struct text *value)
{
	const size_t n = strcspn(at, "'");

	text_add_bytes(value, at, n);
	return at[n] ? at + n + 1 : at + n;
}

static const char *read_double_quoted(const char *at, struct text *value)
{
	while (*at && *at != '"') {
		if (*at != '\\') {
			text_add_bytes(value, at++, 1);
			continue;
		}
		if (!at[1])
			return at + 1;
		if (is_one_of(at[1], "\"\\`$"))
			text_add_bytes(value, at + 1, 1);
		else if (at[1] != '\n')
			text_add_bytes(value, at, 2);
		at += 2;
	}
	return *at ? at + 1 : at;
}

/* Up to the end of the line. Quotes and # are ordinary characters here, and blanks at the end do not count. */
static const char *read_unquoted(const char *at, struct text *value)
{
	for (;;) {
		const size_t blanks = strspn(at, BLANKS);

		if (!at[blanks] || is_one_of(at[blanks], LINE_ENDS))
			return at + blanks;
		text_add_bytes(value, at, blanks);
		at += blanks;
		if (*at == '\\')
			at++;
		if (!*at)
			return at;
		if (!is_one_of(*at, LINE_ENDS))
			text_add_bytes(value, at, 1);
		at++;
	}
}

static const char *read_value(const char *at, struct text *value)
{
	for (;;) {
		at += strspn(at, BLANKS);
		if (*at == '\'')
			at = read_single_quoted(at + 1, value);
		else if (*at == '"')
			at = read_double_quoted(at + 1, value);
		else
			return read_unquoted(at, value);
	}
}

static bool is_name(const char *key, size_t length, const char *variable)
{
	const size_t n = strlen(variable);

	return strncmp(key, variable, n) == 0 && n + strspn(key + n, BLANKS) == length;
}

/* owned: free() */
static char *find_value(const char *at, const char *variable, enum comments comments)
{
	char *found = xstrdup("");

	while (*(at += strspn(at, BLANKS LINE_ENDS))) {
		CLEANUP(text_fini) struct text value = { 0 };
		const char *key = at;
		size_t length;

		if (is_one_of(*at, "#;")) {
			at = skip_comment(at, comments);
			continue;
		}
		length = 1 + strcspn(key + 1, "=" LINE_ENDS);
		at += length;
		if (*at != '=')
			continue;
		at = read_value(at + 1, &value);
		if (is_name(key, length, variable)) {
			free(found);
			found = xstrdup(text_str(&value));
		}
	}
	return found;
}

/* Quotes and backslashes count a second time here. */
static const char *read_word(const char *at, struct text *word)
{
	char quote = 0;

	for (; *at && (quote || !is_one_of(*at, BLANKS LINE_ENDS)); at++) {
		if (*at == '\\') {
			if (at[1])
				text_add_bytes(word, ++at, 1);
		} else if (quote && *at == quote) {
			quote = 0;
		} else if (!quote && is_one_of(*at, "'\"")) {
			quote = *at;
		} else {
			text_add_bytes(word, at, 1);
		}
	}
	return at;
}

int environment_words(const char *text, const char *variable, struct arena *arena, struct words *ret, struct err *err)
{
	CLEANUP(free_p) char *value = find_value(text, variable, COMMENTS_END);
	CLEANUP(free_p) char *older = find_value(text, variable, COMMENTS_GO_ON);
	const char *at = value;

	while (*(at += strspn(at, BLANKS LINE_ENDS))) {
		CLEANUP(text_fini) struct text word = { 0 };

		at = read_word(at, &word);
		*vec_push(&ret->list) = arena_strdup(arena, text_str(&word));
	}
	if (strcmp(value, older) != 0)
		return err_set(err, -EINVAL, "a comment ends with a backslash, so systemd before version 254 reads another %s",
			       variable);
	return 0;
}
