/* Reads Services and their addresses from the journal, and backends from the kernel: a shell must not wait for a busy
 * daemon. What only the daemon can tell is left out if it does not answer within a second. */
#include "cli/names.h"

#include "cli/client.h"
#include "cli/real_servers.h"
#include "serve/status_json.h"
#include "store/journal.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define PATIENCE_MS 500 /* client_get() notices its end up to a second later */

enum { SERVICES = 1, ADDRESSES = 2, BACKENDS = 4, SERVERS = 8 };
static const struct {
	const char *command;
	unsigned takes;
} commands_with_names[] = {
	{ "status", SERVICES | ADDRESSES | SERVERS }, { "drains", SERVICES | ADDRESSES | SERVERS },
	{ "history", SERVICES | ADDRESSES },
	{ "traffic", SERVICES | ADDRESSES }, { "why", SERVICES | ADDRESSES }, { "roll", SERVICES },
	{ "drain", BACKENDS | SERVERS }, { "undrain", BACKENDS | SERVERS }, { "wait", BACKENDS | SERVERS },
	{ NAMES_SERVICE, SERVICES },
};

struct names {
	VEC(char *) list;
	const char *prefix;
	unsigned takes;
};

static void add(struct names *names, const char *name)
{
	if (strncmp(name, names->prefix, strlen(names->prefix)) == 0)
		*vec_push(&names->list) = xstrdup(name);
}

static void add_entry(void *ctx, const struct journal_entry *e)
{
	struct names *names = ctx;
	char ip[IP_TEXT];

	if (e->kind == JOURNAL_VS && e->service && names->takes & SERVICES)
		add(names, e->service);
	if (e->kind == JOURNAL_VS && e->service && names->takes & SERVICES && *names->prefix && strchr(e->service, '/'))
		add(names, strchr(e->service, '/') + 1);
	if (e->kind == JOURNAL_ADDR && names->takes & ADDRESSES)
		add(names, ip_format(&e->vs.ip, ip));
}

static struct mono give_up_at;

static bool is_late(void)
{
	return mono_reached(give_up_at, mono_now());
}

static void add_backends(struct names *names, const char *run_dir)
{
	CLEANUP(ipvs_servers_fini) struct ipvs_servers table = { 0 };
	char ip[IP_TEXT];
	struct err err;

	if (real_servers_read(run_dir, is_late, &table, &err) < 0)
		return;
	for (size_t i = 0; i < table.list.n; i++)
		add(names, ip_format(&table.list.v[i].rs.key.ip, ip));
}

/* A server without a name is offered by its address. */
static void add_servers(struct names *names, const char *run_dir, const char *path)
{
	json_auto_t *answer = NULL;
	const char *name;
	json_t *server;
	struct err err;
	size_t i;

	if (client_get(run_dir, path, is_late, &answer, &err) < 0)
		return;
	json_array_foreach(json_object_get(answer, "servers"), i, server)
		if (json_unpack(server, "{s:s}", "name", &name) == 0 || json_unpack(server, "{s:[s]}", "addresses", &name) == 0)
			add(names, name);
}

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static void put_and_free(struct names *names, struct text *ret)
{
	if (names->list.n)
		qsort(names->list.v, names->list.n, sizeof(*names->list.v), name_cmp);
	for (size_t i = 0; i < names->list.n; i++)
		if (!i || strcmp(names->list.v[i], names->list.v[i - 1]) != 0)
			text_add(ret, "%s\n", names->list.v[i]);
	for (size_t i = 0; i < names->list.n; i++)
		free(names->list.v[i]);
	free(names->list.v);
}

void names_offer(const char *command, const char *prefix, const char *run_dir, struct text *ret)
{
	struct names names = { .prefix = prefix };
	struct journal *journal = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(commands_with_names); i++)
		if (strcmp(command, commands_with_names[i].command) == 0)
			names.takes = commands_with_names[i].takes;
	if (names.takes & (SERVICES | ADDRESSES) && journal_peek(run_dir, &journal, NULL) == 0)
		journal_each(journal, add_entry, &names);
	journal_close(journal);
	give_up_at = mono_after(mono_now(), PATIENCE_MS);
	if (names.takes & SERVERS)
		add_servers(&names, run_dir, SERVERS_PATH);
	if (names.takes & BACKENDS)
		add_backends(&names, run_dir);
	put_and_free(&names, ret);
}

void names_offer_servers(const char *service, const char *prefix, const char *run_dir, struct text *ret)
{
	CLEANUP(text_fini) struct text whole = { 0 };
	CLEANUP(free_p) char *path = NULL;
	struct names names = { .prefix = prefix };

	if (!strchr(service, '/') && names_with_namespace(service, run_dir, &whole) <= 1)
		service = text_str(&whole);
	if (!service_valid(service))
		return;
	path = xfmt(SERVERS_PATH "?" SERVICE_KEY "=%s", service);
	give_up_at = mono_after(mono_now(), PATIENCE_MS);
	add_servers(&names, run_dir, path);
	put_and_free(&names, ret);
}

size_t names_with_namespace(const char *name, const char *run_dir, struct text *ret)
{
	CLEANUP(free_p) char *end = xfmt("/%s\n", name);
	CLEANUP(text_fini) struct text all = { 0 };
	size_t n = 0;

	names_offer(NAMES_SERVICE, "", run_dir, &all);
	for (const char *line = text_str(&all); *line; line = strchr(line, '\n') + 1)
		if (strncmp(line + strcspn(line, "/\n"), end, strlen(end)) == 0)
			text_add(ret, "%s%.*s", n++ ? ", " : "", (int)strcspn(line, "\n"), line);
	if (!n)
		text_add(ret, "default/%s", name);
	return n;
}
