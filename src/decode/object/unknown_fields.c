/* Finds fields that a Service or an EndpointSlice does not have. The API server would refuse them, or drop them. */
#include "decode/object/parts.h"
#include "base/near_word.h"

#include <stdio.h>
#include <string.h>

#define SAID_MAX 16 /* for one object */

/* One field of a kind. A field without fields below it may have any content. */
struct known {
	const char *name;
	const struct known *below; /* of the mapping, or of each mapping in the list; the last has no name */
	const char *without;       /* what follows if the field is missing, because its name is misspelt */
	enum field_meant meant;    /* 0 stands for MEANT_FIELD */
};

#define F(field) { .name = (field) }
#define IN(field, fields) { .name = (field), .below = (fields) }
#define NEEDED(field, fields) { .name = (field), .below = (fields), .without = "backends are missing", .meant = MEANT_BACKENDS }
#define ADDRESS(field) { .name = (field), .meant = MEANT_ADDRESS }

static const struct known metadata[] = {
	F("name"), F("generateName"), F("namespace"), F("selfLink"), F("uid"), F("resourceVersion"), F("generation"), F("creationTimestamp"),
	F("deletionTimestamp"), F("deletionGracePeriodSeconds"), F("labels"), F("annotations"), F("ownerReferences"), F("finalizers"),
	F("clusterName"), F("managedFields"), { 0 },
};

/* ---- Service ---- */

static const struct known service_port[] = {
	F("name"), F("protocol"), F("appProtocol"), F("port"), F("targetPort"), F("nodePort"), { 0 },
};
static const struct known client_ip[] = { F("timeoutSeconds"), { 0 } };
static const struct known affinity_config[] = { IN("clientIP", client_ip), { 0 } };
static const struct known spec[] = {
	IN("ports", service_port), F("selector"), ADDRESS("clusterIP"), ADDRESS("clusterIPs"), F("type"), F("externalIPs"),
	F("sessionAffinity"),
	F("loadBalancerIP"), { .name = "loadBalancerSourceRanges", .without = "every client can connect" }, F("externalName"),
	F("externalTrafficPolicy"), F("healthCheckNodePort"), F("publishNotReadyAddresses"), IN("sessionAffinityConfig", affinity_config),
	F("ipFamily"), F("ipFamilies"), F("ipFamilyPolicy"), F("topologyKeys"), F("allocateLoadBalancerNodePorts"), F("loadBalancerClass"),
	F("internalTrafficPolicy"), F("trafficDistribution"), { 0 },
};
static const struct known ingress[] = { F("ip"), F("hostname"), F("ipMode"), F("ports"), { 0 } };
static const struct known load_balancer[] = { IN("ingress", ingress), { 0 } };
static const struct known status[] = { IN("loadBalancer", load_balancer), F("conditions"), { 0 } };
static const struct known service[] = {
	F("apiVersion"), F("kind"), IN("metadata", metadata), IN("spec", spec), IN("status", status), { 0 },
};

/* ---- EndpointSlice ---- */

static const struct known slice_port[] = { F("name"), F("protocol"), NEEDED("port", NULL), F("appProtocol"), { 0 } };
static const struct known conditions[] = { { .name = "ready", .without = "the endpoint is ready" }, F("serving"), F("terminating"), { 0 } };
static const struct known hint[] = { F("name"), { 0 } };
static const struct known hints[] = { IN("forZones", hint), IN("forNodes", hint), { 0 } };
static const struct known endpoint[] = {
	NEEDED("addresses", NULL), IN("conditions", conditions), F("hostname"), F("targetRef"), F("deprecatedTopology"), F("topology"), F("nodeName"),
	F("zone"), IN("hints", hints), { 0 },
};
static const struct known slice[] = {
	F("apiVersion"), F("kind"), IN("metadata", metadata), F("addressType"), NEEDED("endpoints", endpoint), NEEDED("ports", slice_port), { 0 },
};

/* ---- Endpoints ---- */

static const struct known address[] = { F("ip"), F("hostname"), F("nodeName"), F("targetRef"), { 0 } };
static const struct known subset[] = { IN("addresses", address), IN("notReadyAddresses", address), IN("ports", slice_port), { 0 } };
static const struct known endpoints[] = { F("apiVersion"), F("kind"), IN("metadata", metadata), IN("subsets", subset), { 0 } };

struct search {
	const struct known *kind;
	struct object_error *remark; /* has kind and name of the object */
	object_remark_fn *each;
	void *ctx;
	/* A list may have the same wrong name a thousand times. */
	struct {
		const struct known *level;
		const char *key;
	} said[SAID_MAX];
	size_t n_said;
};

static const struct known *find_exact(const struct known *level, const char *key)
{
	for (; level->name; level++)
		if (strcmp(level->name, key) == 0)
			return level;
	return NULL;
}

static const struct known *find_near(const struct known *level, const char *key)
{
	const struct known *best = NULL;

	for (; level->name; level++)
		if (word_is_near(key, level->name) && (!best || word_distance(key, level->name) < word_distance(key, best->name)))
			best = level;
	return best;
}

/* A field with this name anywhere below level; NULL: none. ret: its path, without list indexes. */
static const struct known *find_elsewhere(const struct known *level, const char *key, const char *path, char *ret, size_t size)
{
	const struct known *found = NULL;

	for (; level->name && !found; level++) {
		char below[OBJECT_PATH_MAX];

		(void)snprintf(below, sizeof(below), "%s%s%s", path, *path ? "." : "", level->name);
		if (strcmp(level->name, key) == 0) {
			(void)snprintf(ret, size, "%s", below);
			return level;
		}
		if (level->below && level->below != metadata)
			found = find_elsewhere(level->below, key, below, ret, size);
	}
	return found;
}

static enum field_meant meant_by(const struct known *near, const struct known *elsewhere)
{
	if (near)
		return near->meant ? near->meant : MEANT_FIELD;
	if (elsewhere)
		return elsewhere->meant == MEANT_ADDRESS ? MEANT_ADDRESS : MEANT_FIELD;
	return MEANT_NOTHING;
}

static bool is_said(struct search *s, const struct known *level, const char *key)
{
	for (size_t i = 0; i < s->n_said; i++)
		if (s->said[i].level == level && strcmp(s->said[i].key, key) == 0)
			return true;
	if (s->n_said == SAID_MAX)
		return true;
	s->said[s->n_said].level = level;
	s->said[s->n_said++].key = key;
	return false;
}

static void say_unknown(struct search *s, const struct field *f, const struct known *level)
{
	const struct known *near = find_near(level, f->key);
	const char *slash = strchr(f->key, '/'), *annotation = annotation_meant(slash ? slash + 1 : f->key);
	const struct known *elsewhere;
	char place[OBJECT_PATH_MAX];

	if (is_said(s, level, f->key))
		return;
	elsewhere = annotation ? NULL : find_elsewhere(s->kind, f->key, "", place, sizeof(place));
	if (near)
		(void)field_bad(f, s->remark, "is ignored, there is no such field: did you mean %s?%s%s", near->name,
				near->without ? " Without it, " : "",
				near->without ? near->without : "");
	else if (annotation)
		(void)field_bad(f, s->remark, "is ignored, there is no such field: write %s under metadata.annotations",
				annotation);
	else if (elsewhere)
		(void)field_bad(f, s->remark, "is ignored, there is no such field here: did you mean %s?", place);
	else
		(void)field_bad(f, s->remark, "is ignored, there is no such field");
	s->remark->meant = meant_by(near, elsewhere);
	s->each(s->ctx, s->remark);
}

static void search_mapping(struct search *s, const struct field *mapping, const struct known *level)
{
	const char *key;
	json_t *value;

	json_object_foreach ((json_t *)mapping->json, key, value) {
		const struct known *known = find_exact(level, key);
		struct field f = { .up = mapping, .key = key, .json = value };

		if (!known)
			say_unknown(s, &f, level);
		else if (known->below && json_is_object(value))
			search_mapping(s, &f, known->below);
		for (size_t i = 0; known && known->below && i < json_array_size(value); i++) {
			struct field item = field_item(&f, i);

			search_mapping(s, &item, known->below);
		}
	}
}

void kube_object_unknown(const json_t *json, const struct object_error *object, object_remark_fn *each, void *ctx)
{
	struct object_error remark = *object;
	struct search s = { .remark = &remark, .each = each, .ctx = ctx };
	const char *version = json_string_value(json_object_get(json, "apiVersion"));

	if (version && kube_is_foreign(version))
		return;
	if (strcmp(object->kind, "Service") == 0)
		s.kind = service;
	else if (strcmp(object->kind, "EndpointSlice") == 0)
		s.kind = slice;
	else if (strcmp(object->kind, "Endpoints") == 0)
		s.kind = endpoints;
	else
		return;
	search_mapping(&s, &(struct field){ .json = json }, s.kind);
}
