/* The table of all commands. Finds the one that is named, parses its options, and shows help. */
#include "cli/cmd/commands.h"

#include "base/near_word.h"

#include <string.h>

const struct command *const commands[] = {
	&command_run, &command_run_checks, &command_check, &command_plan, &command_reload, &command_cleanup,
	&command_status, &command_drains, &command_traffic, &command_history,
	&command_roll, &command_drain, &command_undrain, &command_wait,
	&command_why, &command_doctor, &command_probe,
	&command_example, &command_config, &command_prepare,
	&command_take_over, &command_hand_back, &command_export,
	&command_completion, &command_relay, &command_version, NULL,
};

static const struct {
	const struct command *first;
	const char *title;
} groups[] = {
	{ &command_run, "Serve" },
	{ &command_status, "Watch" },
	{ &command_roll, "Take a backend out" },
	{ &command_why, "Find a fault" },
	{ &command_example, "Configure" },
	{ &command_take_over, "Move from keepalived" },
	{ &command_completion, "Other" },
};

static void help_line(struct text *ret, const char *name, const char *brief, size_t width)
{
	text_add(ret, "  %-11s ", name);
	text_add_wrapped(ret, brief, 14, width);
	text_add(ret, "\n");
}

static int help_all(void)
{
	const size_t width = sentence_columns();
	struct text text = { 0 };

	text_add_wrapped(&text, "sluice is a service proxy based on IPVS, for a Kubernetes node or with plain files. "
				"It removes a backend only when the kernel counts no connection on it.", 0, width);
	text_add(&text, "\n\nusage: sluice COMMAND [OPTIONS]\n");
	for (const struct command *const *command = commands; *command; command++) {
		for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
			if (groups[i].first == *command)
				text_add(&text, "\n%s:\n", groups[i].title);
		help_line(&text, (*command)->name, (*command)->brief, width);
	}
	help_line(&text, "help", "show more about a command: sluice help COMMAND", width);
	text_add(&text, "\n");
	text_add(&text, "exit codes: 0 done, 1 failed, 2 wrong usage, 3 timed out\n");
	return put_text(&text);
}

static int help_one(const struct command *command)
{
	const size_t width = sentence_columns();
	struct text text = { 0 };

	text_add(&text, "usage: sluice %s [OPTIONS]%s%s\n\n", command->name, command->args ? " " : "",
		 command->args ? command->args : "");
	text_add_wrapped(&text, command->text, 0, width);
	text_add(&text, "\n\noptions:\n");
	options_help(&command->options, width, &text);
	return put_text(&text);
}

static int run_one(const struct command *command, int argc, char **argv)
{
	CLEANUP(free_p) void *target = xzalloc(command->size);
	CLEANUP(free_p) const char **args = xzalloc(sizeof(*args) * (size_t)argc);
	struct err err = { "" };
	size_t n_args = 0;
	bool help;

	if ((command->parse ? command->parse : options_parse)(&command->options, target, argc, argv, args, &n_args,
							      &help, &err) < 0)
		return say_usage(command->name, "%s", err.text);
	if (help)
		return help_one(command);
	if (n_args > command->max_args)
		return say_usage(command->name, "%s takes no argument \"%s\"", command->name, args[command->max_args]);
	return command->run(target, args, n_args);
}

/* NULL: none. */
static const char *near_command(const char *word)
{
	static const char *const habits[][2] = {
		{ "configtest", "check" }, { "validate", "check" }, { "test", "check" }, { "diff", "plan" },
		{ "list", "status" }, { "get", "status" }, { "show", "status" }, { "apply", "reload" },
		{ "save", "export" }, { "import", "export" }, { "stats", "traffic" }, { "top", "traffic" },
		{ "disable", "drain" }, { "maint", "drain" }, { "cordon", "drain" }, { "quiesce", "drain" },
		{ "enable", "undrain" }, { "ready", "undrain" }, { "uncordon", "undrain" }, { "resume", "undrain" },
	};
	const char *near = NULL;
	size_t least = SIZE_MAX;

	for (size_t i = 0; i < ARRAY_SIZE(habits); i++)
		if (strcmp(word, habits[i][0]) == 0)
			return habits[i][1];
	for (const struct command *const *command = commands; *command; command++)
		if (word_is_near(word, (*command)->name) && word_distance(word, (*command)->name) < least) {
			near = (*command)->name;
			least = word_distance(word, near);
		}
	return near;
}

static int say_unknown(const char *word)
{
	static const char *const of_systemd[][2] = {
		{ "start", "`sluice run` runs it in the foreground" },
		{ "stop", "the kernel then goes on forwarding. `sluice drain` takes a server out" },
		{ "restart", "`sluice roll` restarts the servers of a Service" },
	};
	const char *near = near_command(word);

	for (size_t i = 0; i < ARRAY_SIZE(of_systemd); i++)
		if (strcmp(word, of_systemd[i][0]) == 0)
			return say_usage("", "unknown command %s: for the daemon, use `systemctl %s sluice`; %s", word, word,
					 of_systemd[i][1]);
	return say_usage("", "unknown command %s%s%s%s", word, near ? ": did you mean " : "", near ? near : "", near ? "?" : "");
}

int command_main(int argc, char **argv)
{
	const struct command *const *command = commands;
	const char *word = argc > 1 ? argv[1] : "";
	bool help = strcmp(word, "help") == 0;

	if (argc < 2)
		return help_all() ? EXIT_FAILED : EXIT_USAGE;
	if (strcmp(word, "--version") == 0)
		word = "version";
	if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 || (help && argc == 2))
		return help_all();
	if (strcmp(word, command_switch_step.name) == 0) /* neither help nor completion lists it */
		return run_one(&command_switch_step, argc - 1, argv + 1);
	if (help)
		word = argv[2];
	if (word[0] == '-')
		return say_usage("", "unknown option %s", word);
	while (*command && strcmp((*command)->name, word) != 0)
		command++;
	if (!*command)
		return say_unknown(word);
	return help ? help_one(*command) : run_one(*command, argc - 1, argv + 1);
}
