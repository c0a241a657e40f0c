/* Reads a KubeProxyConfiguration into the same members that the options set; config_keys.c has the table of keys. Like kube-proxy, it warns
 * of unknown and duplicate keys, and goes on. */
#include "options/config.h"

#include "base/arena.h"
#include "base/file.h"
#include "decode/yaml/document.h"
#include "decode/object/field.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define FILE_BYTES_MAX (1 << 20)
#define KEY_PATH_MAX 128

struct reader {
	struct config *config;
	const char *text;
	size_t n;
	unsigned index;               /* of the document */
	unsigned documents;
	struct text overruled, unknown; /* names for the warnings */
	struct err *err;
	int code;
};

static struct config_origin place(const struct reader *r, const char *path)
{
	struct config_origin origin = { .from = FROM_FILE };

	document_locate(r->text, r->n, r->index, path, &origin.line, &origin.column);
	return origin;
}

static void refuse(struct reader *r, const char *path, const char *reason)
{
	struct config_origin at = place(r, path);

	r->code = err_set(r->err, -EINVAL, "%s:%u:%u: %s%s%s", r->config->file, at.line, at.column, path, *path ? ": " : "", reason);
}

/* null, "", 0, false, "0s", and lists and objects with nothing else in them. */
static bool is_nothing(const json_t *value)
{
	const char *key;
	json_t *item;
	size_t i;

	json_object_foreach((json_t *)value, key, item)
		if (!is_nothing(item))
			return false;
	json_array_foreach(value, i, item)
		if (!is_nothing(item))
			return false;
	if (json_is_string(value))
		return !*json_string_value(value) || strcmp(json_string_value(value), "0") == 0 || strcmp(json_string_value(value), "0s") == 0;
	return !json_is_true(value) && (!json_is_number(value) || json_number_value(value) == 0);
}

static bool add_list(const json_t *list, struct text *ret)
{
	json_t *item;
	size_t i;

	json_array_foreach(list, i, item) {
		if (!json_is_string(item))
			return false;
		text_add(ret, "%s%s", i ? "," : "", json_string_value(item));
	}
	return json_is_array(list);
}

/* config_gates.c judges the values. */
static bool add_gates(const json_t *gates, struct text *ret)
{
	char shown[FIELD_SHOW];
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)gates, name, value)
		text_add(ret, "%s%s=%s", ret->n ? "," : "", name,
			 json_is_string(value) ? json_string_value(value) :
			 json_is_boolean(value) ? (json_is_true(value) ? "true" : "false") : field_show(value, shown));
	return json_is_object(gates) || json_is_string(gates) || is_nothing(gates);
}

static bool is_ports(const char *text)
{
	unsigned from, to;
	char sign, rest;
	int n = sscanf(text, "%u%c%u%c", &from, &sign, &to, &rest);

	return !*text || (n == 1 && from <= 65535) || (n == 3 && from <= 65535 && ((sign == '-' && from <= to && to <= 65535) || (sign == '+' && to <= 65535 - from)));
}

/* Adds the value in the form of the command line option. Returns NULL, or what kind of value it should be. */
static const char *add_value(enum config_kind kind, const json_t *value, struct text *ret)
{
	int64_t ms;
	struct ip ip;

	if (json_is_string(value))
		text_add(ret, "%s", json_string_value(value));
	else if (json_is_integer(value))
		text_add(ret, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
	else if (json_is_boolean(value))
		text_add(ret, "%s", json_is_true(value) ? "true" : "false");
	switch (kind) {
	case KIND_BOOL:
		return json_is_boolean(value) ? NULL : "true or false";
	case KIND_NUMBER:
		return json_is_integer(value) && json_integer_value(value) >= 0 ? NULL : "a whole number from 0 on";
	case KIND_SIGNED:
		return json_is_integer(value) ? NULL : "a whole number";
	case KIND_REAL:
		return json_is_number(value) ? NULL : "a number";
	case KIND_SPAN:
		return json_is_string(value) && span_parse(json_string_value(value), &ms) == 0 ? NULL : "a duration like 30s or 1m30s";
	case KIND_TEXT: /* to YAML, a name of digits is a number */
		return json_is_string(value) || json_is_integer(value) ? NULL : "a string";
	case KIND_IP:
		return json_is_string(value) && (!*json_string_value(value) || ip_parse(json_string_value(value), &ip) == 0) ? NULL : "an address";
	case KIND_PORTS:
		return (json_is_string(value) || json_is_integer(value)) && is_ports(text_str(ret)) ? NULL : "a range of ports like 30000-32767";
	case KIND_LIST:
		return add_list(value, ret) ? NULL : "a list of texts";
	case KIND_GATES:
		return add_gates(value, ret) ? NULL : "a mapping of names to true or false";
	case KIND_ANY:
		return NULL;
	}
	return NULL;
}

static void set_row(struct reader *r, const struct option_row *row, const struct config_key *key, const char *value)
{
	struct config *config = r->config;
	struct config_origin *origin = &config->origins[row - config_rows];
	struct err why = { "" };

	if (origin->from == FROM_FLAG && (key->flag_wins || config->prefer_flags))
		return;
	if (origin->from == FROM_FLAG) {
		CLEANUP(free_p) char *flag = xfmt("--%s", key->option);

		config_add_name(&r->overruled, flag);
	}
	option_reset(row, config);
	*origin = (struct config_origin){ .from = FROM_STANDARD };
	if (!key->key || !*value || (key->nothing && strcmp(value, key->nothing) == 0))
		return;
	*origin = place(r, key->key);
	if (option_set(row, config, arena_strdup(config->texts, value), &why) < 0)
		refuse(r, key->key, why.text);
}

static const json_t *find(const json_t *tree, const char *path)
{
	char name[KEY_PATH_MAX];
	size_t n;

	for (; tree && *path; path += n + (path[n] == '.')) {
		n = strcspn(path, ".");
		(void)snprintf(name, sizeof(name), "%.*s", (int)n, path);
		tree = json_object_get(tree, name);
	}
	return json_is_null(tree) ? NULL : tree;
}

/* Is the number written as we would print it? 0123 is not: as a number it is 83, but as a name 0123. */
static bool is_written(const struct reader *r, const char *path, const char *number)
{
	const char *line = r->text, *end = r->text + r->n, *next;

	for (unsigned i = place(r, path).line; i > 1 && (next = memchr(line, '\n', (size_t)(end - line))); i--)
		line = next + 1;
	next = memchr(line, '\n', (size_t)(end - line));
	return memmem(line, (size_t)((next ? next : end) - line), number, strlen(number));
}

static bool asks_for_something(const struct config_key *key, const json_t *value, const char *text)
{
	if (key->nothing && strcmp(text, key->nothing) == 0)
		return false;
	return !is_nothing(value) || (key->kind == KIND_BOOL && key->nothing); /* false, where the default is true */
}

static void take(struct reader *r, const struct config_key *key, const json_t *tree)
{
	const json_t *value = key->key ? find(tree, key->key) : NULL;
	struct text text = { 0 };
	const char *wanted = value ? add_value(key->kind, value, &text) : NULL;
	const struct option_row *row = key->option ? config_row_of(key->option) : NULL;
	char shown[FIELD_SHOW], reason[256];

	if (wanted) {
		(void)snprintf(reason, sizeof(reason), "must be %s, is %s", wanted, field_show(value, shown));
		refuse(r, key->key, reason);
	} else if (key->kind == KIND_TEXT && json_is_integer(value) && !is_written(r, key->key, text_str(&text))) {
		(void)snprintf(reason, sizeof(reason), "must be a string, is %s: put it into quotes", text_str(&text));
		refuse(r, key->key, reason);
	} else if (row) {
		set_row(r, row, key, text_str(&text));
	} else if (value && asks_for_something(key, value, text_str(&text))) {
		config_add_name(&r->config->ignored, key->key);
	}
	text_fini(&text);
}

static bool is_head(const char *path)
{
	return strcmp(path, "kind") == 0 || strcmp(path, "apiVersion") == 0;
}

static void add_unknown(struct reader *r, const char *path)
{
	CLEANUP(free_p) char *where = NULL;

	if (r->unknown.n >= CONFIG_NAMES_MAX)
		return; /* finding the line reads the whole text again */
	where = xfmt("%.80s (line %u)", path, place(r, path).line);
	config_add_name(&r->unknown, where);
}

/* Notes unknown keys, and refuses values where a section is expected. */
static void look_over(struct reader *r, const json_t *section, const char *up)
{
	char path[KEY_PATH_MAX];
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)section, name, value) {
		bool fits = snprintf(path, sizeof(path), "%s%s%s", up, *up ? "." : "", name) < (int)sizeof(path);

		if (r->code < 0)
			return;
		if (fits && !strchr(name, '.') && config_key_is_section(path)) {
			if (json_is_object(value))
				look_over(r, value, path);
			else if (!json_is_null(value))
				refuse(r, path, "must be a mapping");
		} else if (!fits || strchr(name, '.') || !(is_head(path) || config_key_find(path))) {
			add_unknown(r, path);
		}
	}
}

/* People copy the suggested command, so only harmless names from the file go into it. */
static const char *name_or(const char *name, const char *otherwise)
{
	return name && *name && name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-._")] == 0 ? name : otherwise;
}

/* The key of a ConfigMap that holds the configuration. */
static const char *key_in(const json_t *map)
{
	const char *name;
	json_t *value;

	json_object_foreach(json_object_get(map, "data"), name, value)
		if (json_is_string(value) && strstr(json_string_value(value), "KubeProxyConfiguration"))
			return name_or(name, "config.conf");
	return "config.conf";
}

static void refuse_map(struct reader *r, const json_t *map)
{
	const json_t *meta = json_object_get(map, "metadata");
	const char *key = key_in(map);
	struct text reason = { 0 };

	text_add(&reason, "this is a whole ConfigMap; only its key %s is the configuration: kubectl -n %s get configmap %s -o jsonpath='{.data.", key,
		 name_or(json_string_value(json_object_get(meta, "namespace")), "kube-system"), name_or(json_string_value(json_object_get(meta, "name")), "kube-proxy"));
	for (const char *c = key; *c; c++)
		text_add(&reason, *c == '.' ? "\\%c" : "%c", *c);
	text_add(&reason, "}' prints it");
	refuse(r, "kind", text_str(&reason));
	text_fini(&reason);
}

static void must_be(struct reader *r, json_t *tree, const char *key, const char *wanted)
{
	CLEANUP(free_p) char *reason = xfmt("must be %s", wanted);
	const char *value = json_string_value(json_object_get(tree, key));

	if (value && strcmp(value, "ConfigMap") == 0)
		refuse_map(r, tree);
	else if (!value || strcmp(value, wanted) != 0)
		refuse(r, key, reason);
}

/* Reports the first error. */
static void on_document(void *ctx, json_t *tree, unsigned index)
{
	struct reader *r = ctx;

	r->index = index;
	if (r->code < 0)
		return;
	if (r->documents++) {
		refuse(r, "", "there is more than one document");
		return;
	}
	must_be(r, tree, "kind", "KubeProxyConfiguration");
	if (r->code == 0)
		must_be(r, tree, "apiVersion", "kubeproxy.config.k8s.io/v1alpha1");
	if (r->code == 0)
		look_over(r, tree, "");
	for (size_t i = 0; r->code == 0 && i < config_n_keys; i++) {
		struct config_key key = config_keys[i];

		key.key = config_key_path(&key, r->config->proxy_mode);
		take(r, &key, tree);
	}
}

int config_read_text(struct config *config, const char *text, size_t n, struct err *err)
{
	struct reader r = { .config = config, .text = text, .n = n, .err = err };
	struct document_error error, twice = { 0 };

	if (!config->texts)
		config->texts = arena_new();
	if (document_parse_lenient(text, n, on_document, &r, &twice, &error) < 0)
		r.code = err_set(err, -EINVAL, "%s:%u:%u: %s", config->file, error.line, error.column, error.reason);
	else if (!r.documents)
		r.code = err_set(err, -EINVAL, "%s: the file is empty", config->file);
	if (twice.line) {
		CLEANUP(free_p) char *line = xfmt("%s:%u:%u: %s: the last one counts", config->file, twice.line, twice.column,
						  twice.reason);

		config_report(config, PROBLEM_OPTION, line);
	}
	config_report_names(config, "unknown keys in a KubeProxyConfiguration, ignored: ", &r.unknown);
	config_report_names(config, "overridden by --config: ", &r.overruled);
	return r.code;
}

int config_read_file(struct config *config, struct err *err)
{
	CLEANUP(free_p) char *text = xmalloc(FILE_BYTES_MAX + 2);
	ssize_t n = file_read(text, FILE_BYTES_MAX + 2, "%s", config->file);

	if (n < 0)
		return err_set(err, (int)n, "%s: %s", config->file, strerror((int)-n));
	if (n > FILE_BYTES_MAX)
		return err_set(err, -E2BIG, "%s: the file has more than %d bytes", config->file, FILE_BYTES_MAX);
	return config_read_text(config, text, (size_t)n, err);
}
