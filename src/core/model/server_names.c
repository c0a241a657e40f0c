/* Collects the names of servers from the model, and looks them up in both directions. */
#include "core/model/server_names.h"

#include "base/map.h"
#include "core/model/model.h"

#include <string.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

bool server_name_valid(const char *text)
{
	const size_t n = strlen(text);

	return n <= SERVER_NAME_MAX && strspn(text, LETTERS) > 0 && strspn(text, LETTERS "0123456789-_.") == n;
}

static int by_address(const void *a, const void *b)
{
	const struct named_address *x = a, *y = b;
	const int order = ip_cmp(&x->ip, &y->ip);

	return order ? order : strcmp(x->name, y->name);
}

static int by_name(const void *a, const void *b)
{
	const struct named_address *x = a, *y = b;
	const int order = strcmp(x->name, y->name);

	return order ? order : ip_cmp(&x->ip, &y->ip);
}

/* As the key of a map, it ends after the name's NUL. */
struct pair {
	struct ip ip;
	char name[SERVER_NAME_MAX + 1];
};

struct collection {
	struct arena *arena;
	struct map pairs; /* struct named_address by struct pair */
};

static bool is_pair(const void *entry, const void *key)
{
	const struct pair *pair = key;

	return by_address(entry, &(struct named_address){ pair->ip, pair->name }) == 0;
}

static void collect_pair(struct collection *c, struct named_address found)
{
	const size_t size = sizeof(found.ip) + strlen(found.name) + 1;
	struct pair pair = { .ip = found.ip };

	strcpy(pair.name, found.name); /* server_name_valid() checks the length */
	if (map_find(&c->pairs, &pair, size, is_pair))
		return;
	found.name = arena_strdup(c->arena, found.name);
	map_add(&c->pairs, &pair, size, arena_dup(c->arena, &found, sizeof(found)));
}

static void collect_slice(void *ctx, const struct slice *slice)
{
	for (size_t i = 0; slice->hostnames && i < slice->n_endpoints; i++)
		if (slice->hostnames[i])
			collect_pair(ctx, (struct named_address){ slice->endpoints[i].ip, slice->hostnames[i] });
}

struct server_names server_names_from(struct named_address *pairs, size_t n, struct arena *arena)
{
	struct server_names names = { .n = n };

	sort_rows(pairs, n, sizeof(*pairs), by_address);
	names.by_address = arena_dup(arena, pairs, n * sizeof(*pairs));
	sort_rows(pairs, n, sizeof(*pairs), by_name);
	names.by_name = arena_dup(arena, pairs, n * sizeof(*pairs));
	return names;
}

struct server_names server_names_of(const struct model *model, struct arena *arena)
{
	CLEANUP(free_p) struct named_address *pairs = NULL;
	struct collection c = { .arena = arena };
	const struct named_address *pair;
	size_t n = 0;

	model_each_slice(model, NULL, collect_slice, &c);
	pairs = xreallocarray(NULL, c.pairs.n + 1, sizeof(*pairs));
	MAP_EACH(&c.pairs, pair)
		pairs[n++] = *pair;
	map_fini(&c.pairs);
	return server_names_from(pairs, n, arena);
}

const char *server_names_find(const struct server_names *names, const struct ip *ip)
{
	const struct named_address key = { *ip, "" };
	const size_t i = sorted_place(&key, names->by_address, names->n, sizeof(key), by_address);

	if (i + 1 < names->n && ip_equal(&names->by_address[i + 1].ip, ip))
		return NULL;
	return i < names->n && ip_equal(&names->by_address[i].ip, ip) ? names->by_address[i].name : NULL;
}

const char *server_names_find_twin(const struct server_names *names, const struct ip *ip, struct ip *ret_twin)
{
	const char *name = server_names_find(names, ip);
	const struct named_address *all = NULL;
	const size_t n = name ? server_names_resolve(names, name, &all) : 0;

	*ret_twin = (struct ip){ 0 };
	if (!all || n != 2 || all[0].ip.family == all[1].ip.family)
		return n == 1 ? name : NULL;
	*ret_twin = all[ip_equal(&all[0].ip, ip)].ip;
	return name;
}

size_t server_names_resolve(const struct server_names *names, const char *name, const struct named_address **ret_first)
{
	const struct named_address key = { .name = name };
	const size_t first = sorted_place(&key, names->by_name, names->n, sizeof(key), by_name);
	size_t end = first;

	while (end < names->n && strcmp(names->by_name[end].name, name) == 0)
		end++;
	*ret_first = end > first ? &names->by_name[first] : NULL;
	return end - first;
}
