/* `sluice completion`: scripts for shells, generated from the option tables. */
#include "cli/cmd/commands.h"
#include "cli/names.h"

#include <string.h>

#define RUN_DIR "/run/sluice"

static bool is_single(const struct option_row *row)
{
	return !row->name[1]; /* -v */
}

static bool is_dir(const struct option_row *row)
{
	return row->value && strcmp(row->value, "DIR") == 0;
}

static bool is_file(const struct option_row *row)
{
	return row->value && (strcmp(row->value, "FILE") == 0 || strcmp(row->value, "DIR|FILE") == 0);
}

static bool is_service(const struct option_row *row)
{
	return row->value && strcmp(row->value, "NAMESPACE/NAME") == 0;
}

/* Adds text with a backslash before each character that is in special. */
static void add_escaped(struct text *ret, const char *text, const char *special)
{
	for (; *text; text++)
		text_add(ret, "%s%c", strchr(special, *text) ? "\\" : "", *text);
}

/* "table|json" → "table json" */
static void add_choices(struct text *ret, const char *choices)
{
	for (; *choices; choices++)
		text_add(ret, "%c", *choices == '|' ? ' ' : *choices);
}

/* The arguments that a command takes. */
static const char *words_of(const struct command *command)
{
	return command == &command_wait ? "quiet drained" : command == &command_completion ? "bash zsh fish" : "";
}

/* ---- bash ---- */

static void bash_value(const struct command *command, const struct option_row *row, struct text *ret)
{
	if (!row->value)
		return;
	text_add(ret, "\t'%s --%s'", command->name, row->name);
	if (row->letter)
		text_add(ret, "|'%s -%c'", command->name, row->letter);
	text_add(ret, ") %sCOMPREPLY=(", is_dir(row) || is_file(row) ? "compopt -o filenames 2>/dev/null || true; " : "");
	if (row->choices) {
		text_add(ret, "$(compgen -W '");
		add_choices(ret, row->choices);
		text_add(ret, "' -- \"$cur\")");
	} else if (is_dir(row) || is_file(row)) {
		text_add(ret, "$(compgen -%c -- \"$cur\")", is_dir(row) ? 'd' : 'f');
	} else if (is_service(row)) {
		text_add(ret, "$(sluice completion names " NAMES_SERVICE " \"$cur\" 2>/dev/null)");
	}
	text_add(ret, "); return ;;\n");
}

static void bash_options(const struct command *command, struct text *ret)
{
	text_add(ret, "\t%s) words='%s", command->name, words_of(command));
	OPTIONS_EACH(&command->options, row)
		text_add(ret, " %s%s", is_single(row) ? "-" : "--", row->name);
	text_add(ret, " --help' ;;\n");
}

static void add_names(struct text *ret)
{
	for (const struct command *const *c = commands; *c; c++)
		text_add(ret, "%s ", (*c)->name);
}

static void bash(struct text *ret)
{
	text_add(ret, "# bash completion of sluice; made by `sluice completion bash`\n"
		      "_sluice() {\n"
		      "\tlocal cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]} words=\n"
		      "\tif [ \"$prev\" = = ]; then prev=${COMP_WORDS[COMP_CWORD-2]}; fi\n"
		      "\tif [ \"$cur\" = = ]; then cur=; fi\n"
		      "\tCOMPREPLY=()\n"
		      "\tlocal line=${COMP_LINE:0:COMP_POINT}\n"
		      "\tcase ${COMP_WORDS[1]}:$line in roll:*' -- '*) compopt -o default 2>/dev/null; return 0 ;; esac\n"
		      "\tif [ \"$COMP_CWORD\" = 1 ]; then COMPREPLY=($(compgen -W '");
	add_names(ret);
	text_add(ret, "help' -- \"$cur\")); return; fi\n\tcase \"${COMP_WORDS[1]} $prev\" in\n");
	for (const struct command *const *c = commands; *c; c++)
		OPTIONS_EACH(&(*c)->options, row)
			bash_value(*c, row, ret);
	text_add(ret, "\tesac\n\tcase ${COMP_WORDS[1]} in\n");
	for (const struct command *const *c = commands; *c; c++)
		bash_options(*c, ret);
	text_add(ret, "\thelp) words='");
	add_names(ret);
	text_add(ret, "' ;;\n\tesac\n\tCOMPREPLY=($(compgen -W \"$words\" -- \"$cur\"))\n"
		      "\tcase $cur in -*) return ;; esac\n"
		      "\tif [ \"${COMP_WORDS[1]}\" = check ]; then COMPREPLY=(); compopt -o default 2>/dev/null; return 0; fi\n"
		      "\t# bash takes a colon for the end of a word\n"
		      "\tlocal word=${line##* } name\n"
		      "\tfor name in $(sluice completion names \"${COMP_WORDS[1]}\" \"$word\" \"${line%% *}\" "
		      "2>/dev/null); do\n"
		      "\t\tCOMPREPLY+=(\"${name#\"${word%%\"${word##*:}\"}\"}\")\n"
		      "\tdone\n}\ncomplete -F _sluice sluice\n");
}

/* ---- zsh ---- */

#define ZSH_SPECIAL "\\[]:"

/* Text for inside single quotes, where a quote is written as '\''. */
static void zsh_text(struct text *ret, const char *text)
{
	for (; *text; text++) {
		char one[2] = { *text, 0 };

		if (*text == '\'')
			text_add(ret, "'\\''");
		else
			add_escaped(ret, one, ZSH_SPECIAL);
	}
}

static void zsh_option(const struct option_row *row, struct text *ret)
{
	text_add(ret, " \\\n\t\t");
	if (row->letter && !is_single(row))
		text_add(ret, "'(-%c --%s)'{-%c%s,--%s%s}'[", row->letter, row->name, row->letter, row->value ? "+" : "", row->name, row->value ? "=" : "");
	else
		text_add(ret, "'%s%s%s[", is_single(row) ? "-" : "--", row->name, !row->value ? "" : is_single(row) ? "+" : "=");
	zsh_text(ret, row->help);
	text_add(ret, "]");
	if (row->value)
		text_add(ret, ":%s:", row->value);
	if (row->choices) {
		text_add(ret, "(");
		add_choices(ret, row->choices);
		text_add(ret, ")");
	} else if (is_dir(row) || is_file(row)) {
		text_add(ret, "_files%s", is_dir(row) ? " -/" : "");
	} else if (is_service(row)) {
		text_add(ret, "{compadd -- ${(f)\"$(sluice completion names " NAMES_SERVICE " 2>/dev/null)\"}}");
	}
	text_add(ret, "'");
}

static void zsh_options(const struct command *command, struct text *ret)
{
	text_add(ret, "\t%s) _arguments '(- *)'{-h,--help}'[help]'", command->name);
	if (*words_of(command))
		text_add(ret, " '1:what:(%s)'", words_of(command));
	text_add(ret, " '*:name:{compadd -- ${(f)\"$(sluice completion names %s \"$PREFIX\" \"$typed\" 2>/dev/null)\"}}'",
		 command->name);
	OPTIONS_EACH(&command->options, row)
		zsh_option(row, ret);
	text_add(ret, " ;;\n");
}

static void zsh(struct text *ret)
{
	text_add(ret, "#compdef sluice\n# zsh completion of sluice; made by `sluice completion zsh`\n"
		      "_sluice() {\n"
		      "\tlocal -a commands\n"
		      "\tcommands=(\n");
	for (const struct command *const *c = commands; *c; c++) {
		text_add(ret, "\t\t'%s:", (*c)->name);
		zsh_text(ret, (*c)->brief);
		text_add(ret, "'\n");
	}
	text_add(ret, "\t\t'help:more about a command'\n\t)\n"
		      "\tif (( CURRENT == 2 )); then _describe command commands; return; fi\n"
		      "\tshift words\n\t(( CURRENT-- ))\n"
		      "\tlocal typed=\"${words[1,CURRENT-1]} \"\n"
		      "\tif [[ $typed = roll*' -- '* || ( $words[1] = check && $PREFIX != -* ) ]]; then _files; return; fi\n"
		      "\tcase $words[1] in\n");
	for (const struct command *const *c = commands; *c; c++)
		zsh_options(*c, ret);
	text_add(ret, "\thelp) _describe command commands ;;\n\tesac\n}\n"
		      "if [ \"$funcstack[1]\" = _sluice ]; then _sluice \"$@\"; else compdef _sluice sluice; fi\n");
}

/* ---- fish ---- */

static void fish_option(const struct command *command, const struct option_row *row, struct text *ret)
{
	text_add(ret, "complete -c sluice -n '__fish_seen_subcommand_from %s'", command->name);
	if (!is_single(row))
		text_add(ret, " -l %s", row->name);
	if (row->letter)
		text_add(ret, " -s %c", row->letter);
	if (row->value)
		text_add(ret, is_file(row) ? " -r -F" : " -x");
	if (row->choices) {
		text_add(ret, " -a '");
		add_choices(ret, row->choices);
		text_add(ret, "'");
	} else if (is_dir(row)) {
		text_add(ret, " -a '(__fish_complete_directories)'");
	} else if (is_service(row)) {
		text_add(ret, " -a '(sluice completion names " NAMES_SERVICE " (commandline -ct) 2>/dev/null)'");
	}
	text_add(ret, " -d '");
	add_escaped(ret, row->help, "\\'");
	text_add(ret, "'\n");
}

static void fish_command(const struct command *command, struct text *ret)
{
	text_add(ret, "complete -c sluice -n __fish_use_subcommand -a %s -d '", command->name);
	add_escaped(ret, command->brief, "\\'");
	text_add(ret, "'\n");
	if (*words_of(command))
		text_add(ret, "complete -c sluice -n '__fish_seen_subcommand_from %s' -a '%s'\n", command->name, words_of(command));
	OPTIONS_EACH(&command->options, row)
		fish_option(command, row, ret);
}

static void fish(struct text *ret)
{
	text_add(ret, "# fish completion of sluice; made by `sluice completion fish`\ncomplete -c sluice -f\n"
		      "complete -c sluice -n '__fish_seen_subcommand_from check' -F\n"
		      "complete -c sluice -n 'not __fish_use_subcommand' -a '(sluice completion names (commandline -opc)[2] "
		      "(commandline -ct) (commandline -opc | string join \" \") 2>/dev/null)'\n");
	for (const struct command *const *c = commands; *c; c++)
		fish_command(*c, ret);
}

/* ---- */

static bool takes_value(const struct command *command, const char *word)
{
	OPTIONS_EACH(&command->options, row)
		if (word[1] == '-' ? strcmp(word + 2, row->name) == 0 : word[1] && word[1] == row->letter && !word[2])
			return row->value;
	return false;
}

/* First a Service, then its servers. typed: the command line before the word to complete. */
static void offer_for_roll(const char *prefix, const char *typed, struct text *ret)
{
	CLEANUP(free_p) char *line = xstrdup(typed);
	const char *service = NULL;
	char *rest, *word = strtok_r(line, " \t", &rest);

	while (word && strcmp(word, command_roll.name) != 0)
		word = strtok_r(NULL, " \t", &rest);
	while ((word = strtok_r(NULL, " \t", &rest))) {
		if (strcmp(word, "--") == 0)
			return;
		if (*word == '-' && takes_value(&command_roll, word))
			(void)strtok_r(NULL, " \t", &rest);
		else if (*word != '-' && !service)
			service = word;
	}
	if (service)
		names_offer_servers(service, prefix, RUN_DIR, ret);
	else
		names_offer(command_roll.name, prefix, RUN_DIR, ret);
}

static int run(void *target, const char *const *args, size_t n)
{
	static const struct {
		const char *shell;
		void (*write)(struct text *ret);
	} shells[] = { { "bash", bash }, { "zsh", zsh }, { "fish", fish } };
	struct text text = { 0 };

	(void)target;
	if (n && strcmp(args[0], "names") == 0) { /* for these scripts */
		if (n > 3 && strcmp(args[1], command_roll.name) == 0)
			offer_for_roll(args[2], args[3], &text);
		else
			names_offer(n > 1 ? args[1] : "", n > 2 ? args[2] : "", RUN_DIR, &text);
		return put_text(&text);
	}
	for (size_t i = 0; n == 1 && i < ARRAY_SIZE(shells); i++)
		if (strcmp(args[0], shells[i].shell) == 0)
			shells[i].write(&text);
	if (!text.n)
		return say_usage("completion", "name a shell: bash, zsh or fish");
	return put_text(&text);
}

const struct command command_completion = {
	.name = "completion",
	.args = "bash|zsh|fish",
	.max_args = 4,
	.brief = "print a completion script for your shell",
	.text = "Prints a script for the shell. After `make install`, shells load it by themselves; to try it in bash: "
		"`source <(sluice completion bash)`",
	.options.rows = &(const struct option_row){ 0 }, /* it has none */
	.size = 1,
	.run = run,
};
