/* Replaces each deferred array by its number in a list of texts. */
#include "cli/deferred.h"

#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>

#define TEXTS_KEY "deferred"

/* The place after the array that begins at from; NULL: it has no end. */
static const char *skip_array(const char *from)
{
	bool string = false;
	size_t depth = 0;

	for (const char *c = from; *c; c++) {
		if (string && *c == '\\' && c[1])
			c++;
		else if (*c == '"')
			string = !string;
		else if (!string && *c == '[')
			depth++;
		else if (!string && *c == ']' && --depth == 0)
			return c + 1;
	}
	return NULL;
}

json_t *deferred_parse(struct text *body, const char *name)
{
	CLEANUP(free_p) char *mark = xfmt("\"%s\":[", name); /* in a string, the quotes would be escaped */
	CLEANUP(text_fini) struct text rest = { 0 };
	const char *from = text_str(body), *const end = from + body->n, *array, *after;
	const size_t n_mark = strlen(mark);
	json_t *texts = json_array(), *answer;

	while ((array = memmem(from, (size_t)(end - from), mark, n_mark)) && (after = skip_array(array + n_mark - 1))) {
		array += n_mark - 1;
		text_add_bytes(&rest, from, (size_t)(array - from));
		text_add(&rest, "%zu", json_array_size(texts));
		(void)json_array_append_new(texts, json_stringn_nocheck(array, (size_t)(after - array)));
		from = after;
	}
	text_add_bytes(&rest, from, (size_t)(end - from));
	text_fini(body);
	answer = json_loadb(text_str(&rest), rest.n, JSON_REJECT_DUPLICATES, NULL);
	if (json_object_set_new(answer, TEXTS_KEY, texts) < 0)
		json_decref(TAKE(answer));
	return answer;
}

json_t *deferred_get(const json_t *answer, const json_t *object, const char *name)
{
	json_t *member = json_object_get(object, name);

	if (!json_is_integer(member))
		return json_incref(member);
	return json_loads(json_string_value(json_array_get(json_object_get(answer, TEXTS_KEY), (size_t)json_integer_value(member))), 0, NULL);
}

int deferred_put(json_t *answer, const char *name, int (*put)(const char *text))
{
	CLEANUP(free_p) char *mark = xfmt("\"%s\":", name);
	CLEANUP(text_fini) struct text rest = { 0 }, part = { 0 };
	json_t *texts = json_incref(json_object_get(answer, TEXTS_KEY));
	struct json_indent indent = { 0 };
	const char *from, *found;
	int code = 0;

	(void)json_object_del(answer, TEXTS_KEY);
	status_add_json(&rest, JSON_COMPACT, json_incref(answer));
	for (from = rest.s; !code && (found = memmem(from, (size_t)(rest.s + rest.n - from), mark, strlen(mark)));) {
		const json_t *array;
		char *after;

		found += strlen(mark);
		array = json_array_get(texts, strtoul(found, &after, 10));
		json_add_indented(&indent, from, (size_t)(found - from), &part);
		if (after > found && array)
			json_add_indented(&indent, json_string_value(array), json_string_length(array), &part);
		from = array ? after : found;
		if (part.n >= JSON_PART_BYTES) {
			code = put(part.s);
			part.n = 0;
		}
	}
	json_add_indented(&indent, from, strlen(from), &part);
	text_add(&part, "\n");
	json_decref(texts);
	return code ? code : put(part.s);
}
