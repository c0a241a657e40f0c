/* The names are those of now, also in the history. */
#include "cli/named_text.h"

#include "cli/client.h"
#include "cli/screen.h"
#include "core/drain/operator_drain.h"
#include "serve/status_json.h"

#include <jansson.h>
#include <string.h>

#define WORD_ENDS " ,;()=\n"

/* NULL: it is no address of a server. A virtual server or a range has a slash, and does not parse. */
static const char *find_name(const char *word, size_t n, const json_t *names)
{
	CLEANUP(free_p) char *copy = xfmt("%.*s", (int)n, word);
	char address[IP_TEXT];
	struct rs_key at;

	if (backend_parse(copy, &at) < 0)
		return NULL;
	return json_string_value(json_object_get(names, ip_format(&at.ip, address)));
}

/* At least 1. A command between backticks is one word, so that it can still be copied. */
static size_t word_length(const char *at)
{
	const char *tick = *at == '`' ? strchr(at + 1, '`') : NULL;
	const size_t n = strcspn(at, WORD_ENDS);

	if (tick)
		return (size_t)(tick + 1 - at);
	if (n <= 1)
		return 1;
	return strchr(".:", at[n - 1]) ? n - 1 : n;
}

char *named_text(const char *text, const json_t *names)
{
	CLEANUP(text_fini) struct text named = { 0 };

	while (*text) {
		const size_t n = word_length(text);
		const char *name = find_name(text, n, names);
		CLEANUP(free_p) char *label = name ? xfmt(" (%s)", name) : NULL;

		text_add_bytes(&named, text, n);
		text += n;
		if (label && strncmp(text, label, strlen(label)) != 0)
			text_add(&named, "%s", label);
	}
	return xstrdup(text_str(&named));
}

/* An address with several names gets none: any one could mislead. owned: json_decref() */
static json_t *fetch_names(const char *run_dir)
{
	json_t *names = json_object(), *server, *address;
	json_auto_t *response = NULL;
	struct err err;
	size_t i, k;

	if (client_get(run_dir, SERVERS_PATH, NULL, &response, &err) < 0)
		return names;
	json_array_foreach(json_object_get(response, "servers"), i, server) {
		json_array_foreach(json_object_get(server, "addresses"), k, address) {
			const char *key = json_string_value(address);

			(void)json_object_set(names, key,
					      json_object_get(names, key) ? json_null() : json_object_get(server, "name"));
		}
	}
	return names;
}

static void amend(json_t *object, const json_t *names) /* NOLINT(misc-no-recursion) */
{
	static const char *const texts[] = { "text", "why" }, *const lists[] = { "problems", "records", "ways", "steps" };
	json_t *item;
	size_t k;

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		CLEANUP(free_p) char *named = named_text(member_text(object, texts[i]), names);

		if (*named)
			(void)json_object_set_new(object, texts[i], json_string(named));
	}
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		json_array_foreach(json_object_get(object, lists[i]), k, item)
			amend(item, names);
}

void named_text_amend(const char *run_dir, json_t *response)
{
	json_auto_t *names = fetch_names(run_dir);

	if (!json_object_size(names))
		return;
	amend(response, names);
	amend(json_object_get(response, "summary"), names);
}
