/* `sluice config`: every option of `run`, its value, and where the value comes from. */
#include "cli/cmd/commands.h"

#include "cli/daemon_options.h"
#include "cli/table.h"
#include "daemon/process.h"
#include "options/configz.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>
#include <unistd.h>

static const char *key_of(const struct config *config, const struct option_row *row)
{
	const struct config_key *key = config_key_of_option(row->name);

	return key ? config_key_path(key, config->proxy_mode) : NULL;
}

static char *from_text(const struct config *config, const struct config_origin *origin)
{
	switch (origin->from) {
	case FROM_STANDARD:
		return xstrdup("default");
	case FROM_FLAG:
		return xstrdup("flag");
	case FROM_FILE:
		return xfmt("%s:%u", config->file, origin->line);
	}
	return NULL;
}

/* These have an effect only if they were given. JSON has the default all the same, because scripts expect a string. */
static bool is_unset(const struct config *config, const struct option_row *row)
{
	if (config->origins[row - config_rows].from != FROM_STANDARD)
		return false;
	return strcmp(row->name, "proxy-mode") == 0 || strcmp(row->name, "learning-time") == 0;
}

/* table or list may be NULL. */
static void add_row(const struct config *config, const struct option_row *row, struct table *table, json_t *list)
{
	const char *key = key_of(config, row);
	CLEANUP(free_p) char *from = from_text(config, &config->origins[row - config_rows]);
	struct text value = { 0 };

	option_value(row, config, &value);
	if (table)
		table_row(table, (const char *const[]){ row->name, from, key,
							value.n && !is_unset(config, row) ? text_str(&value) : "-" });
	if (list)
		(void)json_array_append_new(list, json_pack("{s:s, s:o, s:s, s:s?}", "option", row->name, "value",
							    value.n ? config_value(config, row) : json_null(), "from", from, "key", key));
	text_fini(&value);
}

static int print(const struct config *config)
{
	static const struct table_column columns[] = {
		{ "OPTION", false }, { "FROM", false }, { "KEY IN A FILE", false }, { "VALUE", false },
	};
	struct table table = { .columns = columns, .n_columns = ARRAY_SIZE(columns), .room = terminal_columns() };
	json_t *list = json_array();
	struct text text = { 0 };

	OPTIONS_EACH(&config_run_options, row)
		add_row(config, row, NULL, list);
	for (int changed = 1; changed >= 0; changed--) /* what is not the default comes first */
		OPTIONS_EACH(&config_run_options, row)
			if (changed == (config->origins[row - config_rows].from != FROM_STANDARD))
				add_row(config, row, &table, NULL);
	if (strcmp(config->output, "json") == 0) {
		status_add_json(&text, JSON_INDENT(2), list);
		text_add(&text, "\n");
	} else {
		table_fit(&table, table.room, (const char *const[]){ "KEY IN A FILE", NULL });
		table_format(&table, true, &text);
		json_decref(list);
	}
	table_fini(&table);
	return put_text(&text);
}

/* Beside a running sluice, people take the output for its options. */
static void compare_with_daemon(const struct config *config)
{
	json_t *ours = config_flags_json(config), *theirs = NULL;
	struct err err;

	if (daemon_options_get(config->run_dir, &theirs, &err) < 0) {
		if (instance_held())
			say("this is what a new `sluice run` would use. The running one may have other options: %s", err.text);
	} else if (!json_equal(ours, theirs)) {
		say("this is what a new `sluice run` would use. The running one was started differently; this shows its options:");
		daemon_options_say("config", theirs);
	}
	json_decref(ours);
	json_decref(theirs);
}

/* Scripts keep getting the defaults. */
static bool asks_about_daemon(const struct config *config)
{
	return isatty(STDOUT_FILENO) && strcmp(config->output, "json") != 0 && !daemon_options_given(config);
}

/* The file of a daemon in a pod is not on the node. */
static bool can_show_daemon(const struct config *config)
{
	json_t *flags;
	struct err err;
	const char *file;
	bool can;

	if (daemon_options_get(config->run_dir, &flags, &err) < 0)
		return false;
	file = json_string_value(json_object_get(flags, "config"));
	can = !file || access(file, R_OK) == 0;
	json_decref(flags);
	return can;
}

static int run(void *target, const char *const *args, size_t n)
{
	CLEANUP(config_fini_p) struct config *config = target;
	struct err err = { "" };
	int code, taken = 0;

	if (asks_about_daemon(config) && can_show_daemon(config))
		taken = daemon_options_take(config, "config", "these are the options of the running sluice:", &err);
	if (taken < 0)
		return say_failed(&err);
	if (config_check(config, CONFIG_RUN, &err) < 0)
		return say_usage("config", "%s", err.text);
	for (size_t i = 0; i < config->problems.n; i++)
		say("%s", config->problems.v[i].text);
	code = print(config);
	if (!taken && strcmp(config->output, "json") != 0) /* scripts may merge standard error into it */
		compare_with_daemon(config);
	return code;
}

const struct command command_config = {
	.name = "config",
	.brief = "show the options that `run` would use, and their origin",
	.text = "Takes the options of `sluice run`, checks them and the file given with --config, and shows each value with its origin: a\n"
		"flag, a line of the file, or the default. Changes nothing, and does not need a running sluice.\n"
		"On a terminal and without options, it shows those of the running sluice, if there is one.",
	.options = { .rows = config_rows, .groups = config_groups, .only = CONFIG_RUN | CONFIG_SHOW },
	.parse = config_parse,
	.size = sizeof(struct config),
	.run = run,
};
