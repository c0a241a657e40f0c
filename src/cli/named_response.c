/* Asks the daemon for the names of servers, and adds them to a response. They are the current names, also in the history. */
#include "cli/named_response.h"

#include "cli/client.h"
#include "cli/screen.h"
#include "core/model/server_names.h"
#include "core/status/named_text.h"
#include "serve/status_json.h"

#include <jansson.h>

/* Empty if the daemon does not say. */
static struct server_names fetch_names(const char *run_dir, struct arena *arena)
{
	VEC(struct named_address) pairs = { 0 };
	json_auto_t *response = NULL;
	json_t *server, *address;
	struct server_names names;
	struct err err;
	size_t i, k;

	if (client_get(run_dir, SERVERS_PATH, NULL, &response, &err) < 0)
		return (struct server_names){ 0 };
	json_array_foreach(json_object_get(response, "servers"), i, server) {
		struct named_address pair = { .name = arena_strdup(arena, member_text(server, "name")) };

		json_array_foreach(json_object_get(server, "addresses"), k, address)
			if (json_is_string(address) && ip_parse(json_string_value(address), &pair.ip) == 0)
				*vec_push(&pairs) = pair;
	}
	names = server_names_from(pairs.v, pairs.n, arena);
	free(pairs.v);
	return names;
}

static void amend(json_t *object, const struct server_names *names, struct arena *arena) /* NOLINT(misc-no-recursion) */
{
	static const char *const texts[] = { "text", "why" }, *const lists[] = { "problems", "records", "ways", "steps" };
	json_t *item;
	size_t k;

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		const char *named = named_text(member_text(object, texts[i]), names, arena);

		if (*named)
			(void)json_object_set_new(object, texts[i], json_string(named));
	}
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		json_array_foreach(json_object_get(object, lists[i]), k, item)
			amend(item, names, arena);
}

void named_response_amend(const char *run_dir, json_t *response)
{
	struct arena *arena = arena_new();
	const struct server_names names = fetch_names(run_dir, arena);

	if (names.n) {
		amend(response, &names, arena);
		amend(json_object_get(response, "summary"), &names, arena);
	}
	arena_free(arena);
}
