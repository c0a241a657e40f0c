/* Looks only at the beginnings of lines. A line that begins with "---" always ends a YAML document. */
#include "source/files/split.h"

#include "base/text.h"
#include "decode/yaml/document.h"
#include "decode/object/object.h"
#include "decode/short/document.h"

#include <jansson.h>
#include <string.h>

static const char *const head[] = { "kind", "apiVersion", "metadata", "spec" };

static const char *line_after(const char *at, const char *end)
{
	const char *newline = at < end ? memchr(at, '\n', (size_t)(end - at)) : NULL;

	return newline ? newline + 1 : end;
}

static bool is_mark(const char *at, const char *end)
{
	return end - at >= 3 && memcmp(at, "---", 3) == 0 && (end - at == 3 || strchr(" \t\r\n", at[3]));
}

bool manifest_part_next(const char *text, size_t n, struct manifest_part *part)
{
	const char *end = text + n, *at = part->text ? part->text + part->n : text;

	for (const char *p = part->text; p && p < at; p = line_after(p, at))
		part->line++;
	if (at == end)
		return false;
	part->text = at;
	do
		at = line_after(at, end);
	while (at < end && !is_mark(at, end));
	part->n = (size_t)(at - part->text);
	return true;
}

bool manifest_other_program(const json_t *json)
{
	for (size_t i = 0; i < ARRAY_SIZE(head); i++)
		if (json_object_get(json, head[i]))
			return false;
	return json_object_size(json) > 0;
}

/* The length of the key at the beginning of a line; 0: there is none. */
static size_t key_at(const char *at, const char *end)
{
	size_t n = 0;

	while (at + n < end && (at[n] == '_' || at[n] == '-' || at[n] == '.' || (at[n] >= '0' && at[n] <= '9') || ((at[n] | 32) >= 'a' && (at[n] | 32) <= 'z')))
		n++;
	return at + n < end && at[n] == ':' ? n : 0;
}

/* "Endpoints", "List", "ServiceList", "EndpointsList" */
static bool has_ours(const char *kind)
{
	size_t n = strlen(kind);
	CLEANUP(free_p) char *item = n >= 4 && strcasecmp(kind + n - 4, "List") == 0 ? xfmt("%.*s", (int)n - 4, kind) : NULL;

	return strncasecmp(kind, "Endpoints", 9) == 0 || (item && (!*item || kube_object_version(item)));
}

bool manifest_is_other(const json_t *json)
{
	struct object_error error;
	struct change change;
	bool other = kube_object_unread(json, &change, &error) == OBJECT_SKIPPED && !kube_object_version(error.kind) && !has_ours(error.kind);

	change_fini(&change);
	if (short_is_meant(json))
		return false;
	return other || manifest_other_program(json);
}

/* Without a kind, only a text that is complete shows that there is none. */
bool manifest_part_other(const struct manifest_part *part, const struct document_error *error)
{
	const char *end = part->text + part->n;
	json_t *json = json_object();
	bool other;

	for (const char *at = part->text; at < end; at = line_after(at, end)) {
		size_t n = key_at(at, end);
		const char *value = at + n + 1, *stop = line_after(at, end);

		CLEANUP(free_p) char *key = n ? xfmt("%.*s", (int)n, at) : NULL;

		if (!key)
			continue;
		while (value < stop && strchr(" \t\"'", *value))
			value++;
		while (value < stop && strchr(" \t\"'\r\n", stop[-1]))
			stop--;
		(void)json_object_set_new(json, key, value < stop ? json_stringn(value, (size_t)(stop - value)) : json_null());
	}
	other = manifest_is_other(json) && (json_object_get(json, "kind") || strstr(error->reason, "merge keys"));
	json_decref(json);
	return other;
}
