/* Decodes an EndpointSlice (discovery.k8s.io/v1), with the API server's defaults and rules. */
#include "base/map.h"
#include "core/model/server_names.h"
#include "decode/object/dns_name.h"
#include "decode/object/parts.h"
#include "decode/object/rfc3339.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define SERVICE_LABEL "kubernetes.io/service-name"
#define TRIGGER_ANNOTATION "endpoints.kubernetes.io/last-change-trigger-time"

static bool has_name(const void *port, const void *name)
{
	return strcmp(((const struct slice_port *)port)->name, name) == 0;
}

/* Ignores a port without a number: it would mean "all ports", which no service proxy serves. */
static bool read_port(const struct field *item, struct slice *slice, struct map *names, struct object_error *error)
{
	struct field name_f = field_key(item, "name"), port_f = field_key(item, "port"), proto_f = field_key(item, "protocol");
	struct slice_port *port = &slice->ports[slice->n_ports];
	const char *name;
	int64_t number = 0;

	if (!field_object(item, error) || !kube_port_name(&name_f, &name, error) ||
	    !field_number(&port_f, 0, 65535, &number, error) || !kube_protocol(&proto_f, &port->proto, error))
		return false;
	if (number == 0)
		return true;
	if (map_find(names, name, strlen(name), has_name))
		return field_bad(&name_f, error, "must differ from that of an earlier port, is \"%s\"", name);
	port->name = arena_strdup(slice->arena, name);
	map_add(names, port->name, strlen(port->name), port);
	port->port = (uint16_t)number;
	slice->n_ports++;
	return true;
}

static bool read_ports(const struct field *ports, struct slice *slice, struct object_error *error, struct object_error *mistake)
{
	size_t n = json_array_size(ports->json);
	struct map names = { 0 };
	bool good = true;

	if (!field_array(ports, SLICE_PORTS_MAX, error))
		return false;
	slice->ports = arena_alloc(slice->arena, n * sizeof(*slice->ports));
	for (size_t i = 0; i < n && good; i++) {
		struct field item = field_item(ports, i);

		good = read_port(&item, slice, &names, error) || object_ignore(error, mistake);
	}
	map_fini(&names);
	return good;
}

static bool read_conditions(const struct field *item, struct slice_endpoint *endpoint, struct object_error *error)
{
	struct field conditions = field_key(item, "conditions");
	struct field ready = field_key(&conditions, "ready"), serving = field_key(&conditions, "serving");
	struct field terminating = field_key(&conditions, "terminating");

	endpoint->ready = endpoint->serving = true;
	return field_object(&conditions, error) && field_flag(&ready, &endpoint->ready, error) &&
	       field_flag(&serving, &endpoint->serving, error) && field_flag(&terminating, &endpoint->terminating, error);
}

/* The names in a list of {name: …}; NULL if there are none. */
static bool read_hint(const struct field *list, struct slice *slice, const char *const **ret_names, struct object_error *error)
{
	size_t n = json_array_size(list->json), kept = 0;
	const char **names;

	if (!field_array(list, SLICE_HINTS_MAX, error))
		return false;
	names = n ? arena_alloc(slice->arena, (n + 1) * sizeof(*names)) : NULL;
	for (size_t i = 0; i < n; i++) {
		struct field item = field_item(list, i), name = field_key(&item, "name");
		const char *text;

		if (!field_object(&item, error) || !field_text(&name, &text, error))
			return false;
		if (text && *text)
			names[kept++] = arena_strdup(slice->arena, text);
	}
	*ret_names = kept ? names : NULL;
	return true;
}

/* The last few hints of a slice. Endpoints share equal ones, because a thousand endpoints have hints for a
 * few zones only. */
struct hints_seen {
	struct {
		const json_t *json;
		const struct slice_hints *hints;
	} v[8];
	size_t n; /* of all so far, not only those in v */
};

static const struct slice_hints *find_hints(const struct hints_seen *seen, const json_t *json)
{
	for (size_t i = 0; i < seen->n && i < ARRAY_SIZE(seen->v); i++)
		if (json_equal(seen->v[i].json, json))
			return seen->v[i].hints;
	return NULL;
}

static bool read_hints(const struct field *item, struct slice *slice, struct hints_seen *seen, struct slice_endpoint *endpoint, struct object_error *error)
{
	struct field hints_f = field_key(item, "hints"), zones = field_key(&hints_f, "forZones"), nodes = field_key(&hints_f, "forNodes");
	struct slice_hints hints = { 0 };

	endpoint->hints = hints_f.json ? find_hints(seen, hints_f.json) : NULL;
	if (!hints_f.json || endpoint->hints)
		return true;
	if (!field_object(&hints_f, error) || !read_hint(&zones, slice, &hints.zones, error) || !read_hint(&nodes, slice, &hints.nodes, error))
		return false;
	if (!hints.zones && !hints.nodes)
		return true;
	endpoint->hints = arena_dup(slice->arena, &hints, sizeof(hints));
	seen->v[seen->n % ARRAY_SIZE(seen->v)].json = hints_f.json;
	seen->v[seen->n++ % ARRAY_SIZE(seen->v)].hints = endpoint->hints;
	return true;
}

static bool read_origin(const struct field *item, struct slice_endpoint *endpoint, struct object_error *error)
{
	struct field node_f = field_key(item, "nodeName"), target = field_key(item, "targetRef");
	struct field uid_f = field_key(&target, "uid");
	const char *node, *uid;

	if (!field_text(&node_f, &node, error) || !field_object(&target, error) || !field_text(&uid_f, &uid, error))
		return false;
	endpoint->node = slice_number(node);
	endpoint->uid = slice_pod(uid);
	return true;
}

/* Only the first address counts: the API says that the others are equivalent, and no proxy has ever used them. */
static bool read_endpoint(const struct field *item, struct slice *slice, struct hints_seen *seen, struct object_error *error)
{
	struct field addresses = field_key(item, "addresses"), first = field_item(&addresses, 0);
	struct slice_endpoint *endpoint = &slice->endpoints[slice->n_endpoints];

	if (!field_object(item, error) || !field_array(&addresses, SIZE_MAX, error))
		return false;
	if (json_array_size(addresses.json) == 0)
		return true;
	if (!kube_address(&first, &endpoint->ip, error))
		return false;
	if (endpoint->ip.family != slice->family)
		return field_bad(&first, error, "must be an %s address as addressType says, is %s",
				 slice->family == AF_INET ? "IPv4" : "IPv6", json_string_value(first.json));
	if (!read_conditions(item, endpoint, error) || !read_origin(item, endpoint, error) ||
	    !read_hints(item, slice, seen, endpoint, error))
		return false;
	slice->n_endpoints++;
	return true;
}

static bool read_endpoints(const struct field *endpoints, struct slice *slice, struct object_error *error, struct object_error *mistake)
{
	size_t n = json_array_size(endpoints->json);
	CLEANUP(text_fini) struct text names = { 0 };
	struct hints_seen seen = { .n = 0 };

	if (!field_array(endpoints, SLICE_ENDPOINTS_MAX, error))
		return false;
	slice->endpoints = arena_alloc(slice->arena, n * sizeof(*slice->endpoints));
	for (size_t i = 0; i < n; i++) {
		struct field item = field_item(endpoints, i);
		const char *node = json_string_value(field_key(&item, "nodeName").json);
		const size_t before = slice->n_endpoints;

		slice->endpoints[slice->n_endpoints] = (struct slice_endpoint){ 0 }; /* an ignored one may have set some members */
		if (!read_endpoint(&item, slice, &seen, error) && !object_ignore(error, mistake))
			return false;
		if (slice->n_endpoints > before)
			text_add_bytes(&names, node ? node : "", node ? strlen(node) + 1 : 1);
	}
	if (names.n > slice->n_endpoints)
		slice->node_names = arena_dup(slice->arena, names.s, names.n);
	return true;
}

/* Call it for files only, where read_endpoints() has skipped no endpoint that has an address. A hostname that cannot be a
 * server's name is no mistake, because Kubernetes allows more. */
static void read_hostnames(const struct field *endpoints, struct slice *slice)
{
	for (size_t i = 0, kept = 0; kept < slice->n_endpoints; i++) {
		const struct field item = field_item(endpoints, i);
		const char *name = json_string_value(json_object_get(item.json, "hostname")); /* not in kube.proto */

		if (!json_array_size(field_key(&item, "addresses").json))
			continue;
		if (name && server_name_valid(name)) {
			if (!slice->hostnames)
				slice->hostnames = arena_alloc(slice->arena, slice->n_endpoints * sizeof(*slice->hostnames));
			slice->hostnames[kept] = arena_strdup(slice->arena, name);
		}
		kept++;
	}
}

/* The Service's name; "" if the slice belongs to none. */
static bool read_service(const struct kube_meta *meta, const char **ret_name, struct object_error *error)
{
	struct field label = field_key(&meta->labels, SERVICE_LABEL);
	char shown[FIELD_SHOW];

	if (!field_text(&label, ret_name, error))
		return false;
	if (!*ret_name)
		*ret_name = "";
	if (**ret_name && !dns_label(*ret_name))
		return field_bad(&label, error, "must be the name of a Service, is %s", field_show(label.json, shown));
	return true;
}

/* 0: absent or invalid. It is only for a metric. */
static int64_t triggered_at(const struct kube_meta *meta)
{
	struct field at = field_key(&meta->annotations, TRIGGER_ANNOTATION);
	int64_t seconds;

	return json_is_string(at.json) && rfc3339_parse(json_string_value(at.json), &seconds) == 0 ? seconds : 0;
}

/* The arena space for a slice, without hints. */
static size_t size_of(const struct field *root, const struct kube_meta *meta, const char *service)
{
	struct field ports = field_key(root, "ports"), endpoints = field_key(root, "endpoints");
	size_t n = json_array_size(endpoints.json);

	return kube_ports_size(&ports, sizeof(struct slice_port), SLICE_PORTS_MAX) + strlen(meta->ns) + strlen(meta->name) + strlen(service) + 3 +
	       (n <= SLICE_ENDPOINTS_MAX ? arena_whole(n * sizeof(struct slice_endpoint)) : 0);
}

enum object_result kube_slice_decode(const struct field *root, const struct kube_meta *meta, struct change *ret_change,
				     struct object_error *error)
{
	static const char *const types[] = { "IPv4", "IPv6", "FQDN" };
	struct field type_f = field_key(root, "addressType"), ports = field_key(root, "ports"), endpoints = field_key(root, "endpoints");
	const char *label = kube_skip_label(meta), *service;
	struct object_error mistake = *error, *lenient = meta->accepted ? &mistake : NULL;
	struct slice *slice;
	size_t type;

	if (label)
		return object_note(error, OBJECT_SKIPPED, "label %s", label);
	if (!read_service(meta, &service, error)) /* a label may have a value that no Service can have as its name */
		return meta->accepted && json_is_string(field_key(&meta->labels, SERVICE_LABEL).json) ?
			       object_note(error, OBJECT_SKIPPED, "its label " SERVICE_LABEL " is not the name of a Service") :
			       OBJECT_INVALID;
	if (!*service)
		return object_note(error, meta->accepted ? OBJECT_SKIPPED : OBJECT_NO_ADDRESS, "no label " SERVICE_LABEL);
	if (!field_word(&type_f, types, ARRAY_SIZE(types), &type, error))
		return OBJECT_INVALID;
	if (!type_f.json || !*json_string_value(type_f.json)) {
		(void)field_bad(&type_f, error, "is missing: IPv4 or IPv6");
		return OBJECT_INVALID;
	}
	if (type == 2)
		return object_note(error, OBJECT_SKIPPED, "addressType FQDN");

	slice = slice_new_for(size_of(root, meta, service));
	slice->ns = arena_strdup(slice->arena, meta->ns);
	slice->name = arena_strdup(slice->arena, meta->name);
	slice->service = arena_strdup(slice->arena, service);
	slice->family = type == 0 ? AF_INET : AF_INET6;
	slice->from_endpoints = field_key(&meta->labels, KUBE_FROM_ENDPOINTS).json;
	if (!read_ports(&ports, slice, error, lenient) || !read_endpoints(&endpoints, slice, error, lenient)) {
		slice_free(slice);
		return OBJECT_INVALID;
	}
	if (!meta->accepted)
		read_hostnames(&endpoints, slice);
	kube_slice_annotations(&meta->annotations, slice, &mistake);
	*error = mistake;
	slice->triggered = triggered_at(meta);
	*ret_change = (struct change){ .kind = CHANGE_SLICE, .slice = slice };
	return OBJECT_OK;
}

struct slice *kube_slice_unread(const struct kube_meta *meta)
{
	struct field label = field_key(&meta->labels, SERVICE_LABEL);
	const char *service = json_string_value(label.json);
	struct slice *slice;

	if (kube_skip_label(meta) || (json_is_object(meta->labels.json) && !label.json))
		return NULL;
	slice = slice_new();
	slice->ns = arena_strdup(slice->arena, meta->ns);
	slice->name = arena_strdup(slice->arena, meta->name);
	slice->service = service && dns_label(service) ? arena_strdup(slice->arena, service) : "";
	slice->unread = true;
	return slice;
}
