/* Loads a long and a short file as the daemon does, and compares their Services and servers. */
#pragma once
#include "test/unit/support/unit.h"

#include "base/text.h"
#include "source/files/parse.h"

struct loaded {
	struct model *model;
	struct manifest_file *file;
	struct text warnings;
	size_t n_warnings;
	VEC(char *) servers; /* a line for each server and port of each Service; sorted */
};

static inline void loaded_report(void *ctx, enum log_level level, const char *line)
{
	struct loaded *l = ctx;

	text_add(&l->warnings, "%s\n", line);
	l->n_warnings++;
}

static inline void loaded_add_servers(void *ctx, const struct slice *slice)
{
	struct loaded *l = ctx;
	CLEANUP(free_p) char *name = xfmt("%s/%s", slice->ns, slice->service);
	const unsigned weight = slice->weight ? slice->weight : !slice->no_weight;
	char ip[IP_TEXT];

	assert_int_equal(slice->n_ports, 1);
	assert_string_equal(slice->ports->name, model_service(l->model, name)->ports->name);
	for (size_t i = 0; i < slice->n_endpoints; i++)
		*vec_push(&l->servers) =
			xfmt("%s %s %u/%s %u%s", name, ip_format(&slice->endpoints[i].ip, ip), slice->ports->port,
			     proto_name(slice->ports->proto), weight, slice->backup ? " backup" : "");
}

static inline int loaded_line_order(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Each Service must have one port. owned: loaded_fini() */
static inline struct loaded loaded_from(const char *text)
{
	struct loaded l = { .model = model_new(), .file = manifest_file_new("lvs.yaml") };
	const struct source_sink sink = { .ctx = &l, .model = l.model, .report = loaded_report };

	manifest_text_load(l.file, "lvs.yaml", text, strlen(text), false, &sink);
	(void)model_update(l.model, NULL, NULL);
	model_each_slice(l.model, NULL, loaded_add_servers, &l);
	sort_rows(l.servers.v, l.servers.n, sizeof(*l.servers.v), loaded_line_order);
	return l;
}

static inline void loaded_fini(struct loaded *l)
{
	for (size_t i = 0; i < l->servers.n; i++)
		free(l->servers.v[i]);
	free(l->servers.v);
	text_fini(&l->warnings);
	model_free(l->model);
	manifest_file_free(l->file);
}

/* Only the spelling may differ: the name of the port, and where the servers' port is written. */
static inline void assert_has_service(void *model, const struct service *service)
{
	CLEANUP(free_p) char *name = xfmt("%s/%s", service->ns, service->name);
	const struct service *other = model_service(model, name);
	struct service_port port = service->ports[0];
	struct service respelt = *service;

	assert_non_null(other);
	assert_int_equal(service->n_ports, 1);
	port.name = other->ports->name;
	port.target_port = other->ports->target_port;
	respelt.ports = &port;
	respelt.is_short = other->is_short;
	if (!service_equal(&respelt, other))
		fail_msg("%s differs between the two forms", name);
}

static inline void assert_same_services(const char *long_text, const char *short_text)
{
	CLEANUP(loaded_fini) struct loaded a = loaded_from(long_text), b = loaded_from(short_text);

	if (a.n_warnings != b.n_warnings)
		fail_msg("long: %s\nshort: %s\n%s", text_str(&a.warnings), text_str(&b.warnings), short_text);
	model_each_service(a.model, assert_has_service, b.model);
	model_each_service(b.model, assert_has_service, a.model);
	assert_int_equal(a.servers.n, b.servers.n);
	for (size_t i = 0; i < a.servers.n; i++)
		assert_string_equal(a.servers.v[i], b.servers.v[i]);
}
