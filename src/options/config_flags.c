/* Accepts kube-proxy's command lines: options without a meaning here are noted, not refused. */
#include "options/config.h"

#include <errno.h>
#include <string.h>

static enum option_type type_of(enum config_kind kind)
{
	switch (kind) {
	case KIND_BOOL:
		return OPTION_BOOL;
	case KIND_NUMBER:
		return OPTION_NUMBER;
	case KIND_SIGNED:
		return OPTION_SIGNED;
	case KIND_SPAN:
		return OPTION_SPAN;
	case KIND_REAL:
	case KIND_TEXT:
	case KIND_IP:
	case KIND_PORTS:
	case KIND_LIST:
	case KIND_GATES:
	case KIND_ANY:
		break;
	}
	return OPTION_TEXT;
}

const struct option_row *config_row_of(const char *option)
{
	for (const struct option_row *row = config_rows; row->name; row++)
		if (strcmp(row->name, option) == 0)
			return row;
	return NULL;
}

/* What follows the option: "" or "=VALUE"; NULL: arg is another option. */
static const char *behind(const char *arg, const char *flag)
{
	size_t n = strlen(flag);

	return strncmp(arg, flag, n) == 0 && (!arg[n] || arg[n] == '=') ? arg + n : NULL;
}

static int check_cleanup(const char *arg, const char *flag, struct err *err)
{
	const char *value = behind(arg, flag);

	return value && (!*value || strchr("1tT", value[1]))
		? err_set(err, -EINVAL, "option %s does not run a proxy: use `sluice cleanup`", flag) : 0;
}

/* Options that make kube-proxy do another task and exit: the caller waits for that. */
static int check_errands(int argc, char **argv, struct err *err)
{
	for (int i = 0; i < argc; i++) {
		if (check_cleanup(argv[i], "--cleanup", err) < 0 || check_cleanup(argv[i], "--cleanup-iptables", err) < 0)
			return -EINVAL;
		if (behind(argv[i], "--write-config-to"))
			return err_set(err, -EINVAL, "option --write-config-to does not run a proxy: `sluice config` shows the configuration");
	}
	return 0;
}

int config_parse(const struct options *options, void *target, int argc, char **argv, const char **args, size_t *ret_n_args, bool *ret_help,
		 struct err *err)
{
	/* `plan` accepts all options of `run`, and ignores those that it does not need. */
	const unsigned only = options->only | (options->only & CONFIG_PLAN ? CONFIG_RUN : 0);
	CLEANUP(free_p) bool *given = NULL;
	VEC(struct option_row) rows = { 0 };
	struct config *config = target;
	size_t n_ours;
	int r;

	r = check_errands(argc, argv, err);
	if (r < 0)
		return r;
	for (const struct option_row *row = config_rows; row->name; row++)
		*vec_push(&rows) = *row;
	n_ours = rows.n;
	for (size_t i = 0; i < config_n_keys; i++)
		if (config_keys[i].option && !config_row_of(config_keys[i].option))
			*vec_push(&rows) = (struct option_row){ .name = config_keys[i].option, .type = type_of(config_keys[i].kind),
								.offset = offsetof(struct config, idle), .value = "VALUE" };
	*vec_push(&rows) = (struct option_row){ 0 };
	given = xzalloc(rows.n * sizeof(*given));
	r = options_parse(&(struct options){ .rows = rows.v, .only = only, .texts = &config->texts, .given = given }, target, argc, argv, args, ret_n_args, ret_help, err);
	for (size_t i = 0; i < rows.n; i++) {
		CLEANUP(free_p) char *flag = given[i] && i >= n_ours ? xfmt("--%s", rows.v[i].name) : NULL;

		if (flag)
			config_add_name(&config->ignored_flags, flag);
		else if (given[i])
			config->origins[i].from = FROM_FLAG;
	}
	free(rows.v);
	return r;
}

void config_add_name(struct text *names, const char *name)
{
	if (names->n < CONFIG_NAMES_MAX)
		text_add(names, "%s%.100s", names->n ? ", " : "", name);
}

void config_report(struct config *config, enum problem_kind kind, const char *text)
{
	*vec_push(&config->problems) = (struct config_problem){ kind, xstrdup(text) };
}

void config_report_names(struct config *config, const char *sentence, struct text *names)
{
	CLEANUP(free_p) char *text = xfmt("%s%s%s", sentence, text_str(names), names->n >= CONFIG_NAMES_MAX ? ", …" : "");

	if (names->n)
		config_report(config, PROBLEM_OPTION, text);
	text_fini(names);
}
