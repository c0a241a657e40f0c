/* Decodes a Service (v1), with the API server's defaults and those of its rules that we rely on. */
#include "decode/object/parts.h"

#include "base/map.h"

#include <string.h>
#include <sys/socket.h>

static const char *family_word(uint8_t family)
{
	return family == AF_INET ? "IPv4" : "IPv6";
}

/* The first of clusterIPs, or clusterIP: an address, "None", "" or NULL. */
static bool first_address(const struct field *ip, const struct field *ips, const char **ret_text, struct object_error *error)
{
	struct field first = field_item(ips, 0);
	const char *text;

	if (!field_text(ip, ret_text, error) || !field_array(ips, 2, error) || !field_text(&first, &text, error))
		return false;
	if (!*ret_text || !**ret_text)
		*ret_text = text;
	return true;
}

static bool read_addresses(const struct field *ip, const struct field *ips, struct service *service, struct object_error *error)
{
	size_t n = json_array_size(ips->json);
	struct ip alone;

	for (size_t i = 0; i < n; i++) {
		struct field item = field_item(ips, i);

		if (!kube_address(&item, &service->cluster_ips[i], error))
			return false;
	}
	if (n == 2 && service->cluster_ips[0].family == service->cluster_ips[1].family)
		return field_bad(ips, error, "must have one address of each family, has two of %s",
				 family_word(service->cluster_ips[0].family));
	service->n_cluster_ips = n;
	if (!ip->json || !*json_string_value(ip->json))
		return true;
	if (!kube_address(ip, &alone, error))
		return false;
	if (n && !ip_equal(&alone, &service->cluster_ips[0]))
		return field_bad(ip, error, "must be the first of spec.clusterIPs, is %s", json_string_value(ip->json));
	service->cluster_ips[0] = alone;
	service->n_cluster_ips = n ? n : 1;
	return true;
}

/* ipFamilies must name the families of the addresses, in the same order. It may be absent. */
static bool check_families(const struct field *families, const struct service *service, struct object_error *error)
{
	static const char *const words[] = { "IPv4", "IPv6" };
	size_t n = json_array_size(families->json), word = 0;
	bool seen[ARRAY_SIZE(words)] = { false };

	if (!field_array(families, 2, error))
		return false;
	for (size_t i = 0; i < n; i++) {
		struct field item = field_item(families, i);

		if (!field_word(&item, words, ARRAY_SIZE(words), &word, error))
			return false;
		if (seen[word])
			return field_bad(families, error, "must name each family once, has %s twice", words[word]);
		if (i < service->n_cluster_ips && strcmp(words[word], family_word(service->cluster_ips[i].family)) != 0)
			return field_bad(&item, error, "must be %s, the family of the cluster IP at this place, is %s",
					 family_word(service->cluster_ips[i].family), words[word]);
		seen[word] = true;
	}
	if (n && n < service->n_cluster_ips)
		return field_bad(families, error, "must name the family of both cluster IPs");
	return true;
}

/* The ports so far, by name, and by number and protocol. */
struct ports_seen {
	struct map names, numbers;
};

static bool has_name(const void *port, const void *name)
{
	return strcmp(((const struct service_port *)port)->name, name) == 0;
}

static uint32_t number_of(const struct service_port *port)
{
	return (uint32_t)port->proto << 16 | port->port;
}

static bool has_number(const void *port, const void *number)
{
	return number_of(port) == *(const uint32_t *)number;
}

/* Are name and number of the last port, which n_ports does not count yet, different from all others? */
static bool is_single(const struct service *service, const char *name, const struct ports_seen *seen, const struct field *name_f,
		      const struct field *port_f, struct object_error *error)
{
	const struct service_port *port = &service->ports[service->n_ports], *other = map_find(&seen->names, name, strlen(name), has_name);
	const uint32_t number = number_of(port);

	if (other)
		return field_bad(name_f, error, "must differ from that of spec.ports[%td], is \"%s\"", other - service->ports, name);
	other = map_find(&seen->numbers, &number, sizeof(number), has_number);
	return !other || field_bad(port_f, error, "%u/%s is already used by spec.ports[%td]", port->port, proto_name(port->proto), other - service->ports);
}

static bool read_port(const struct field *item, bool named, struct service *service, struct ports_seen *seen, struct object_error *error)
{
	struct field name_f = field_key(item, "name"), port_f = field_key(item, "port"), proto_f = field_key(item, "protocol");
	struct field node_port_f = field_key(item, "nodePort");
	struct service_port *port = &service->ports[service->n_ports];
	int64_t number = 0, node_port = 0;
	const char *name;

	if (!item->json)
		return field_bad(item, error, "is empty");
	if (!field_object(item, error) || !kube_port_name(&name_f, &name, error) ||
	    !field_number(&port_f, 1, 65535, &number, error) || !kube_protocol(&proto_f, &port->proto, error) ||
	    !field_number(&node_port_f, 0, 65535, &node_port, error))
		return false;
	if (!number)
		return field_bad(&port_f, error, "is missing");
	if (named && !*name)
		return field_bad(&name_f, error, "is missing: with more than one port each needs a name");
	port->port = (uint16_t)number;
	port->node_port = (uint16_t)node_port;
	if (!is_single(service, name, seen, &name_f, &port_f, error))
		return false;
	port->name = arena_strdup(service->arena, name);
	service->n_ports++;
	map_add(&seen->names, port->name, strlen(port->name), port);
	map_add(&seen->numbers, &(uint32_t){ number_of(port) }, sizeof(uint32_t), port);
	return true;
}

static bool read_ports(const struct field *ports, struct service *service, struct object_error *error, struct object_error *mistake)
{
	size_t n = json_array_size(ports->json);
	struct ports_seen seen = { 0 };
	bool good = true;

	if (!field_array(ports, SIZE_MAX, error))
		return false;
	if (n == 0)
		return field_bad(ports, error, "is missing: a Service needs at least one port");
	service->ports = arena_alloc(service->arena, n * sizeof(*service->ports));
	for (size_t i = 0; i < n && good; i++) {
		struct field item = field_item(ports, i);

		good = read_port(&item, n > 1, service, &seen, error) || object_ignore(error, mistake);
	}
	map_fini(&seen.names);
	map_fini(&seen.numbers);
	return good;
}

static bool read_affinity(const struct field *spec, struct service *service, struct object_error *error, struct object_error *mistake)
{
	static const char *const words[] = { "None", "ClientIP" };
	struct field affinity = field_key(spec, "sessionAffinity"), config = field_key(spec, "sessionAffinityConfig");
	struct field client = field_key(&config, "clientIP"), timeout = field_key(&client, "timeoutSeconds");
	int64_t seconds = AFFINITY_DEFAULT_S;
	size_t word;

	if (!object_word(&affinity, words, ARRAY_SIZE(words), &word, error, mistake))
		return false;
	if (word == 0)
		return true;
	if (!field_object(&config, error) || !field_object(&client, error) ||
	    !field_number(&timeout, 1, 86400, &seconds, error))
		return false;
	service->affinity_s = (uint32_t)seconds;
	return true;
}

static bool read_spec(const struct field *spec, const struct field *ip, const struct field *ips, struct service *service,
		      struct object_error *error, struct object_error *mistake)
{
	static const char *const policies[] = { "Cluster", "Local" };
	struct field families = field_key(spec, "ipFamilies"), ports = field_key(spec, "ports"), policy = field_key(spec, "internalTrafficPolicy");
	size_t word = 0;
	bool good = read_addresses(ip, ips, service, error) && check_families(&families, service, error) &&
		    read_ports(&ports, service, error, mistake) &&
		    read_affinity(spec, service, error, mistake) &&
		    object_word(&policy, policies, ARRAY_SIZE(policies), &word, error, mistake);

	service->internal_local = word == 1;
	return good;
}

/* Only to warn people who expect an effect. In a cluster, the slices are made from them. */
static void read_target_ports(const struct field *spec, struct service *service)
{
	const json_t *ports = json_object_get(spec->json, "ports");

	for (size_t i = 0; i < service->n_ports; i++) {
		const json_int_t port = json_integer_value(json_object_get(json_array_get(ports, i), "targetPort"));

		service->ports[i].target_port = port > 0 && port <= UINT16_MAX ? (uint16_t)port : 0;
	}
}

/* The arena space for a Service, without what clients outside the cluster see. */
static size_t size_of(const struct field *spec, const struct kube_meta *meta)
{
	struct field ports = field_key(spec, "ports");

	return kube_ports_size(&ports, sizeof(struct service_port), SIZE_MAX) + strlen(meta->ns) + strlen(meta->name) + strlen(meta->uid) + 3;
}

enum object_result kube_service_decode(const struct field *root, const struct kube_meta *meta, struct change *ret_change,
				       struct object_error *error)
{
	static const char *const types[] = { "ClusterIP", "NodePort", "LoadBalancer", "ExternalName" };
	struct field spec = field_key(root, "spec"), type_f = field_key(&spec, "type");
	struct field ip = field_key(&spec, "clusterIP"), ips = field_key(&spec, "clusterIPs");
	const char *label = kube_skip_label(meta), *first;
	struct object_error mistake = *error, *lenient = meta->accepted ? &mistake : NULL;
	struct service *service;
	size_t type;

	if (label)
		return object_note(error, OBJECT_SKIPPED, "label %s", label);
	if (!field_object(&spec, error) || !object_word(&type_f, types, ARRAY_SIZE(types), &type, error, lenient))
		return OBJECT_INVALID;
	if (type == 3)
		return object_note(error, OBJECT_SKIPPED, "type ExternalName");
	if (!first_address(&ip, &ips, &first, error))
		return OBJECT_INVALID;
	if (!first || !*first)
		return object_note(error, OBJECT_NO_ADDRESS, "it has no clusterIP, and there is no API server to assign one");
	if (strcmp(first, "None") == 0)
		return object_note(error, OBJECT_SKIPPED, "headless");

	service = service_new_for(size_of(&spec, meta));
	service->ns = arena_strdup(service->arena, meta->ns);
	service->name = arena_strdup(service->arena, meta->name);
	service->uid = arena_strdup(service->arena, meta->uid);
	service->created = meta->created;
	if (!read_spec(&spec, &ip, &ips, service, error, lenient) ||
	    !kube_external(root, &spec, meta, type == 2, service, error, &mistake) ||
	    !kube_service_annotations(meta, service, error, &mistake)) {
		service_free(service);
		return OBJECT_INVALID;
	}
	if (type == 0) /* node ports may be left from the time when it had another type */
		for (size_t i = 0; i < service->n_ports; i++)
			service->ports[i].node_port = 0;
	if (meta->accepted)
		kube_service_no_effect(root, service, &mistake);
	else
		read_target_ports(&spec, service);
	*error = mistake;
	*ret_change = (struct change){ .kind = CHANGE_SERVICE, .service = service };
	return OBJECT_OK;
}

struct service *kube_service_unread(const struct kube_meta *meta)
{
	struct service *service;

	if (kube_skip_label(meta))
		return NULL;
	service = service_new();
	service->ns = arena_strdup(service->arena, meta->ns);
	service->name = arena_strdup(service->arena, meta->name);
	service->unread = true;
	return service;
}
