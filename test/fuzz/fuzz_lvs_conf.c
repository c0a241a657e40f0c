/* keepalived.conf or ldirectord.cf, exported with a table that has its first virtual servers and every other server. */
#include "fuzz.h"

#include "cli/export/keepalived.h"
#include "cli/export/ldirectord.h"
#include "cli/export/print.h"
#include "decode/yaml/document.h"

#include <assert.h>

#define VIRTUALS_MAX 8
#define SERVERS_MAX 64

static void no_files(const char *pattern, glob_t *ret)
{
}

static bool no_host(const char *name, uint8_t family, struct ip *ret)
{
	return false;
}

static bool no_port(const char *name, uint16_t *ret)
{
	return false;
}

static const char *any_command(struct lvs_command *command, struct arena *arena)
{
	command->group = command->user = command->user ? command->user : "root";
	return NULL;
}

static void add_virtual(struct survey *table, const struct lvs_virtual *virtual)
{
	struct survey_vs vs = { .entry.attrs.sched = "wrr" };

	vs.entry.key =
		(struct vs_key){ virtual->ranges->first, virtual->proto ? virtual->proto : PROTO_UDP, virtual->ranges->port };
	for (size_t i = 0; i < virtual->n_servers; i += 2) {
		const struct lvs_server *server = &virtual->servers[i];
		const struct rs_attrs attrs = { (uint16_t)server->weight, server->forwarding };

		*vec_push(&vs.servers) =
			(struct rs_entry){ .row = { .key = server->key, .attrs = attrs }, .weight = attrs.weight };
	}
	*vec_push(&table->list) = vs;
}

static void ignore(void *ctx, struct json_t *tree, unsigned index)
{
}

static void export_conf(struct lvs_conf *conf, bool is_short, struct notes *notes)
{
	CLEANUP(survey_fini) struct survey table = { 0 };
	CLEANUP(text_fini) struct text manifests = { 0 };
	CLEANUP(trials_fini) struct trials trials = { 0 };
	CLEANUP(wrappers_fini) struct wrappers wrappers = { 0 };
	const struct own_addresses own = { 0 };
	struct document_error error;

	for (size_t i = 0; i < conf->virtuals.n; i++) {
		struct lvs_virtual *virtual = &conf->virtuals.v[i];

		if (virtual->n_servers > SERVERS_MAX)
			virtual->n_servers = SERVERS_MAX;
		if (virtual->n_ranges && table.list.n < VIRTUALS_MAX)
			add_virtual(&table, virtual);
	}
	export_print(&(struct old_director){ &table, conf, &own, &trials, is_short, .wrappers = &wrappers }, notes, &manifests);
	notes_write(notes, &manifests);
	for (size_t i = 0; i < manifests.n; i++)
		assert(manifests.s[i] == '\n' || (manifests.s[i] >= ' ' && manifests.s[i] <= '~'));
	assert(document_parse(text_str(&manifests), manifests.n, false, ignore, NULL, &error) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static const struct lvs_lookups lookups = { no_files, no_host, no_port, any_command, NULL };
	CLEANUP(free_p) char *text = memcpy(xzalloc(n + 1), data, n);
	CLEANUP(notes_fini) struct notes notes = { 0 };
	CLEANUP(lvs_conf_fini) struct lvs_conf conf;
	struct err err;

	lvs_conf_init(&conf);
	if (ldirectord_recognize(text))
		ldirectord_read("/conf", text, &lookups, &conf, &notes);
	else if (keepalived_read("/conf", text, &lookups, &conf, &notes, &err) < 0)
		assert(!conf.virtuals.n && !notes.list.n);
	export_conf(&conf, false, &notes);
	export_conf(&conf, true, &notes);
	return 0;
}
