/* keepalived takes the first word of misc_path, and splits that again. It uses no shell. */
#include "cli/export/keepalived_command.h"

#define OWN_FOLDER "${_PWD}"
#define BLANKS " \t\r\f\v"

/* The next word without its quotes, which may begin anywhere in it. NULL: a quote is not closed. */
static const char *take_word(const char **at, struct arena *arena)
{
	CLEANUP(text_fini) struct text word = { 0 };
	char quote = 0;

	for (*at += strspn(*at, BLANKS); **at && (quote || !strchr(BLANKS, **at)); (*at)++) {
		if (**at == quote)
			quote = 0;
		else if (!quote && (**at == '"' || **at == '\''))
			quote = **at;
		else
			text_add_bytes(&word, *at, 1);
	}
	return quote ? NULL : arena_strdup(arena, text_str(&word));
}

static bool take_words(const char *text, struct arena *arena, struct lvs_command *command)
{
	const char *line = take_word(&text, arena);

	if (!line)
		return false;
	command->words = (const char **)arena_alloc(arena, (strlen(line) / 2 + 1) * sizeof(*command->words));
	while (line[strspn(line, BLANKS)]) {
		const char *word = take_word(&line, arena);

		if (!word)
			return false;
		command->words[command->n_words++] = word;
	}
	return command->n_words;
}

/* ${_PWD} is the folder of the setting's file. */
static const char *with_folder(const struct setting *s, struct arena *arena)
{
	CLEANUP(text_fini) struct text text = { 0 };
	const char *from = s->text;

	for (const char *at; (at = strstr(from, OWN_FOLDER)); from = at + strlen(OWN_FOLDER))
		text_add(&text, "%.*s%.*s", (int)(at - from), from, (int)(strrchr(s->file, '/') - s->file), s->file);
	text_add(&text, "%s", from);
	return arena_strdup(arena, text_str(&text));
}

/* Returns why it is lost; NULL: it is not. */
static const char *read_command(struct keepalived_reading *r, const struct setting *check, struct lvs_command *ret)
{
	const struct setting *path = setting_find(check, "misc_path"), *user = setting_find(check, "user");
	const char *text = path ? with_folder(path, r->arena) : "";

	if (strchr(text, '\\') || strstr(text, "${"))
		return "its misc_path has an unknown parameter, or a backslash, which versions of keepalived read differently";
	if (!take_words(text, r->arena, ret))
		return "it has no misc_path, or a quote is not closed, so keepalived does not run it";
	if (!user || !user->n_words)
		user = r->script_user;
	if (user && user->n_words)
		ret->user = arena_strdup(r->arena, user->words[0]);
	else if (r->script_security) /* then root is no substitute */
		ret->user = LVS_SCRIPT_USER;
	if (user && user->n_words > 1)
		ret->group = arena_strdup(r->arena, user->words[1]);
	ret->sets_weight = setting_find(check, "misc_dynamic");
	return r->lookups ? r->lookups->command(ret, r->arena) : NULL;
}

const struct lvs_command *keepalived_command_read(struct keepalived_reading *r, const struct setting *check)
{
	struct lvs_command command = { 0 };
	const char *why = read_command(r, check, &command);
	CLEANUP(free_p) char *advice = NULL;

	if (!why)
		return arena_dup(r->arena, &command, sizeof(command));
	advice = xfmt("%s. Correct that, or write the script yourself: see sluice-run-checks(8)", why);
	keepalived_lose(r, check, advice);
	return NULL;
}
