/* Reads a short file's named servers and `maintenance`, and finds the server that a word stands for. */
#include "decode/short/parts.h"

#include "core/model/server_names.h"

#include <string.h>

#define SEARCHES_MAX 100 /* each looks at all servers, and only the first mistakes are shown */

static bool has_name(const void *server, const void *name)
{
	return strcmp(((const struct short_server *)server)->name, name) == 0;
}

static bool has_address(const void *entry, const void *ip)
{
	const struct short_server *server = entry;

	return ip_equal(&server->ips[0], ip) || ip_equal(&server->ips[1], ip);
}

bool short_read_server(struct short_document *d, const struct field *f)
{
	struct short_server *server = arena_alloc(d->arena, sizeof(*server));
	char text[IP_TEXT];

	if (!server_name_valid(f->key))
		return short_bad_key(d, f, "cannot name a server: begin with a letter, and use only letters, digits, -, _ and .");
	if (strcmp(f->key, "maintenance") == 0 && !short_addresses(d, f, (struct ip[2]){ 0 }))
		return short_bad_key(d, f, "is no server: indent it less");
	server->name = f->key;
	if (!short_addresses(d, f, server->ips))
		return false;
	for (const struct ip *ip = server->ips; ip < server->ips + 2; ip++) {
		const struct short_server *other;

		if (!ip->family)
			continue;
		other = map_find(&d->by_address, ip, sizeof(*ip), has_address);
		if (other)
			return field_bad(f, &d->error,
					 "%s is the address of %s too. For a second port, a Service can list %s:PORT",
					 ip_format(ip, text), other->name, other->name);
		map_add(&d->by_address, ip, sizeof(*ip), server);
	}
	map_add(&d->by_name, server->name, strlen(server->name), server);
	return true;
}

static void explain_unknown(struct short_document *d, const struct field *f, const char *word)
{
	const struct short_server *server;
	const char *meant = NULL;

	if (d->searches++ < SEARCHES_MAX)
		MAP_EACH(&d->by_name, server)
			meant = short_nearer(word, meant, server->name);
	if (json_is_object(f->json))
		(void)field_bad(f, &d->error,
				"\"key: value\" is no server: a weight is written web1=3, and a name gets its address "
				"in the file's own `servers`");
	else if (meant)
		(void)short_bad_value(
			d, f, "is not among the file's `servers` (did you mean %s? A new server has to be added there)", meant);
	else if (server_name_valid(word))
		(void)short_bad_value(d, f, "is not among the file's `servers`: add it there. sluice looks up no host names");
	else
		(void)short_bad_value(d, f, "is not one server, like web1, or in a Service web1:8080=3 or 10.1.0.5=backup");
}

struct short_server *short_find_server(struct short_document *d, const struct field *f, const char *word, struct arena *arena)
{
	struct short_server *server = map_find(&d->by_name, word, strlen(word), has_name);
	struct ip ip;

	if (server)
		return server;
	if (ip_parse(word, &ip) < 0) {
		explain_unknown(d, f, word);
		return NULL;
	}
	server = map_find(&d->by_address, &ip, sizeof(ip), has_address);
	if (server) {
		(void)short_bad_value(d, f, "has a name: write %s", server->name);
		return NULL;
	}
	server = arena_alloc(arena, sizeof(*server));
	return short_add_address(d, f, &ip, server->ips) ? server : NULL;
}

bool short_read_maintenance(struct short_document *d, const struct field *list)
{
	for (size_t i = 0; i < short_count(list); i++) {
		const struct field item = short_item(list, i);
		struct short_server *server = short_find_server(d, &item, short_word(&item, d->arena), d->arena);

		if (!server)
			return false;
		if (!server->name)
			return short_bad_value(d, &item, "needs a name in `servers`, because `maintenance` lists names");
		server->in_maintenance = true;
	}
	return true;
}
