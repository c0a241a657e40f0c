/* The options in use as JSON: under their own names, and under their keys in KubeProxyConfiguration v1alpha1. */
#include "options/configz.h"

#include "base/text.h"

#include <jansson.h>
#include <string.h>
#include <unistd.h>

json_t *config_value(const struct config *config, const struct option_row *row)
{
	const char *member = (const char *)config + row->offset;
	struct text text = { 0 };
	json_t *value;

	if (row->type == OPTION_BOOL)
		return json_boolean(*(const bool *)member);
	if (row->type == OPTION_NUMBER || row->type == OPTION_SIGNED)
		return json_integer(*(const int *)member);
	option_value(row, config, &text);
	value = json_string(text_str(&text)); /* NULL: it is not UTF-8 */
	text_fini(&text);
	return value ? value : json_null();
}

static bool is_path(const struct option_row *row)
{
	return row->value && (strstr(row->value, "DIR") == row->value || strcmp(row->value, "FILE") == 0);
}

json_t *config_flags_json(const struct config *config)
{
	CLEANUP(free_p) char *cwd = getcwd(NULL, 0);
	json_t *flags = json_object();

	OPTIONS_EACH(&config_run_options, row) {
		CLEANUP(text_fini) struct text value = { 0 };
		json_t *string;

		if (config->origins[row - config_rows].from != FROM_FLAG)
			continue;
		option_value(row, config, &value);
		if (is_path(row) && value.n && *value.s != '/' && cwd)
			string = json_sprintf("%s/%s", strcmp(cwd, "/") == 0 ? "" : cwd, value.s);
		else
			string = json_string(text_str(&value));
		(void)json_object_set_new(flags, row->name, string ? string : json_null());
	}
	return flags;
}

static json_t *list_of(const char *text)
{
	CLEANUP(free_p) char *copy = xstrdup(text);
	json_t *list = json_array();
	char *save = NULL;

	for (char *word = strtok_r(copy, ", ", &save); word; word = strtok_r(NULL, ", ", &save))
		(void)json_array_append_new(list, json_string(word));
	return list;
}

static void add_gate(void *gates, const char *name, bool on)
{
	(void)json_object_set_new(gates, name, json_boolean(on));
}

/* An option's value as the file would have it. */
static json_t *key_value(const struct config *config, const struct config_key *key, json_t *value)
{
	json_t *gates;

	if (key->kind != KIND_GATES)
		return key->kind == KIND_LIST ? list_of(json_string_value(value)) : json_incref(value);
	gates = json_object();
	config_each_gate(config, add_gate, gates);
	return gates;
}

/* path: "conntrack.min"; no key is deeper. Takes value. */
static void add_at(json_t *tree, const char *path, json_t *value)
{
	const char *dot = strchr(path, '.');

	if (dot) {
		CLEANUP(free_p) char *section = xfmt("%.*s", (int)(dot - path), path);

		if (!json_object_get(tree, section))
			(void)json_object_set_new(tree, section, json_object());
		tree = json_object_get(tree, section);
	}
	(void)json_object_set_new(tree, dot ? dot + 1 : path, value);
}

char *configz_text(const struct config *config)
{
	json_t *kube = json_pack("{s:s, s:s}", "apiVersion", "kubeproxy.config.k8s.io/v1alpha1", "kind", "KubeProxyConfiguration");
	json_t *own = json_object(), *all;
	char *text;

	OPTIONS_EACH(&config_run_options, row) {
		const struct config_key *key = config_key_of_option(row->name);
		json_t *value = config_value(config, row);

		if (key && key->key)
			add_at(kube, config_key_path(key, config->proxy_mode), key_value(config, key, value));
		(void)json_object_set_new(own, row->name, value);
	}
	all = json_pack("{s:o, s:o}", "kubeproxy.config.k8s.io", kube, "sluice", own);
	text = json_dumps(all, JSON_INDENT(2) | JSON_ENSURE_ASCII);
	json_decref(all);
	return text ? text : xstrdup("{}");
}
