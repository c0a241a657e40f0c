/* Reads the top level of a short file: its keys, its size, and then its Services, of which no two may share a port. */
#include "decode/short/parts.h"

#include <string.h>

#define VERSION "sluice/v1"

/* Compose files have `services` too. */
bool short_is_meant(const json_t *json)
{
	const char *version = json_string_value(json_object_get(json, "apiVersion")), *name;
	const json_t *service;

	if (version && strcmp(version, VERSION) == 0)
		return true;
	json_object_foreach(json_object_get(json, "services"), name, service)
		if (json_object_get(service, "address") && json_object_get(service, "servers"))
			return true;
	return false;
}

/* Keys with "x-" are free, as in Compose files: they hold anchors for `<<`. */
static bool check_key(struct short_document *d, const struct field *f)
{
	static const char *const keys[] = { "apiVersion", "servers", "maintenance", "services", "$schema" };
	const char *meant = NULL;

	if (strncmp(f->key, "x-", 2) == 0)
		return true;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		if (strcmp(f->key, keys[i]) == 0)
			return true;
		meant = short_nearer(f->key, meant, keys[i]);
	}
	if (meant)
		return short_bad_key(d, f, "is unknown (did you mean %s?)", meant);
	return short_bad_key(d, f, "is unknown: only apiVersion, servers, maintenance and services are not indented");
}

/* A line that is indented too little has left its Service, which must not be used without it. */
static bool check_indentation(struct short_document *d, const struct field *f)
{
	if (f->json && !json_is_object(f->json))
		return short_bad_key(d, f, "stands where a Service's name does, but has a value: correct its indentation");
	return true;
}

static bool read_head(struct short_document *d, const struct field *root)
{
	const struct field version = field_key(root, "apiVersion"), services = field_key(root, "services");
	const struct field servers = field_key(root, "servers"), maintenance = field_key(root, "maintenance");

	if (strcmp(short_word(&version, d->arena), VERSION) != 0)
		return field_bad(&version, &d->error, "this file needs the line \"apiVersion: " VERSION "\"");
	if (!short_each_key(d, root, check_key))
		return false;
	if (short_count(&servers) && !json_is_object(servers.json))
		return short_bad_key(d, &servers, "needs indented lines like \"web1: 10.1.0.5\", without a dash");
	if (!short_each_key(d, &servers, short_read_server) || !short_read_maintenance(d, &maintenance))
		return false;
	if (!json_object_size(services.json))
		return short_bad_key(d, &services, "needs an indented line like \"web:\" for each Service, without a dash");
	return short_each_key(d, &services, check_indentation);
}

static bool check_size(struct short_document *d, const struct field *services, struct short_size *so_far)
{
	struct short_size sum = *so_far;
	const json_t *value;
	const char *key;

	json_object_foreach((json_t *)services->json, key, value) {
		const struct short_size size = short_service_size(&(struct field){ .json = value });

		sum.vss += size.vss;
		sum.rss += size.rss;
	}
	if (!short_size_fits(d, services, sum, (struct short_size){ SHORT_VSS_MAX, SHORT_RSS_MAX }, "file"))
		return false;
	*so_far = sum;
	return true;
}

struct claim {
	struct vs_key key;
	const char *service; /* its key in the file */
};

static bool is_claim(const void *claim, const void *key)
{
	return vs_cmp(&((const struct claim *)claim)->key, key) == 0;
}

static bool claim_port(const struct short_service *s, const struct field *f, const struct ip *ip, const struct short_port *port)
{
	const struct claim claim = { { .ip = *ip, .proto = port->proto, .port = port->port }, s->field->key };
	struct short_document *d = s->document;
	const struct claim *earlier = map_find(&d->claims, &claim.key, sizeof(claim.key), is_claim);
	char text[IP_TEXT];

	if (earlier && earlier->service == claim.service)
		return short_bad_value(d, f, "repeats a port of this list");
	if (earlier)
		return short_bad_value(d, f, "is a port of %s too, at the same address %s", earlier->service,
				       ip_format(ip, text));
	map_add(&d->claims, &claim.key, sizeof(claim.key), arena_dup(d->arena, &claim, sizeof(claim)));
	return true;
}

static bool claim_ports(const struct short_service *s)
{
	const struct field list = field_key(s->field, "ports");

	for (size_t i = 0; i < s->n_ports; i++) {
		const struct field item = short_item(&list, i);

		for (const struct ip *ip = s->ips; ip < s->ips + 2; ip++)
			if (ip->family && !claim_port(s, &item, ip, &s->ports[i]))
				return false;
	}
	return true;
}

static bool listens_as(const struct short_service *s, const struct service *earlier)
{
	if (earlier->n_ports != s->n_ports || earlier->n_cluster_ips != !!s->ips[0].family + !!s->ips[1].family)
		return false;
	for (const struct ip *ip = earlier->cluster_ips; ip < earlier->cluster_ips + earlier->n_cluster_ips; ip++)
		if (!ip_equal(ip, &s->ips[0]) && !ip_equal(ip, &s->ips[1]))
			return false;
	for (size_t i = 0; i < s->n_ports; i++)
		if (earlier->ports[i].port != s->ports[i].port || earlier->ports[i].proto != s->ports[i].proto)
			return false;
	return true;
}

static bool keeps_its_ports(struct short_document *d, const struct field *f)
{
	struct short_service s = { .document = d, .field = f, .arena = arena_new() };
	const struct service *earlier = short_read_name(&s) ? model_service(d->sink->model, d->error.name) : NULL;
	const bool keeps = earlier && short_read_service(&s) && listens_as(&s, earlier);

	arena_free(s.arena);
	return keeps;
}

static void expand_service(struct short_document *d, const struct field *f)
{
	struct short_service s = { .document = d, .field = f, .arena = arena_new() };

	d->error = (struct object_error){ .kind = "Service" };
	if (!short_read_name(&s) || !short_read_service(&s) || !claim_ports(&s) || !short_make_objects(&s)) {
		d->sink->remark(d->sink->ctx, SHORT_SERVICE_MISTAKE, &d->error);
		short_make_unread(&s);
	}
	arena_free(s.arena);
}

/* Those that keep their addresses and ports come first, so that a copy with the same ones is the mistake, wherever it stands. */
static void expand_services(struct short_document *d, const struct field *services)
{
	VEC(struct field) later = { 0 };
	const json_t *value;
	const char *key;

	json_object_foreach((json_t *)services->json, key, value) {
		const struct field f = field_key(services, key);

		if (keeps_its_ports(d, &f))
			expand_service(d, &f);
		else
			*vec_push(&later) = f;
	}
	d->searches = 0;
	for (size_t i = 0; i < later.n; i++)
		expand_service(d, &later.v[i]);
	free(later.v);
}

void short_decode(const json_t *json, struct short_size *so_far, const struct short_sink *sink)
{
	const struct field root = { .json = json }, services = field_key(&root, "services");
	struct short_document d = { .sink = sink, .arena = arena_new() };

	if (read_head(&d, &root) && check_size(&d, &services, so_far))
		expand_services(&d, &services);
	else
		sink->remark(sink->ctx, SHORT_DOCUMENT_MISTAKE, &d.error);
	map_fini(&d.by_name);
	map_fini(&d.by_address);
	map_fini(&d.claims);
	arena_free(d.arena);
}
