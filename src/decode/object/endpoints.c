/* Writes Endpoints (v1), the older kind for backends, as EndpointSlices. Checks nothing: the decoder of slices does. */
#include "decode/object/object.h"

#include "base/text.h"

#include <jansson.h>
#include <string.h>
#include <strings.h>

#define SERVICE_LABEL "kubernetes.io/service-name"
#define SKIP_LABEL "endpointslice.kubernetes.io/skip-mirror" /* there are slices with the same backends */

static const char *text_of(const json_t *json, const char *key)
{
	const char *text = json_string_value(json_object_get(json, key));

	return text ? text : "";
}

static void copy(const json_t *from, const char *key, json_t *to)
{
	if (json_object_get(from, key))
		(void)json_object_set(to, key, json_object_get(from, key));
}

/* {ip, hostname, nodeName, targetRef} → {addresses: [ip], …} */
static json_t *endpoint(const json_t *address, bool ready)
{
	json_t *ip = json_object_get(address, "ip"), *ret = json_pack("{s:[O], s:{s:b}}", "addresses", ip ? ip : json_null(), "conditions", "ready", ready);

	copy(address, "hostname", ret);
	copy(address, "nodeName", ret);
	copy(address, "targetRef", ret);
	return ret;
}

static void add_endpoints(const json_t *addresses, bool ready, bool v6, json_t *to)
{
	for (size_t i = 0; i < json_array_size(addresses); i++) {
		const json_t *address = json_array_get(addresses, i);

		if ((strchr(text_of(address, "ip"), ':') != NULL) == v6)
			(void)json_array_append_new(to, endpoint(address, ready));
	}
}

static json_t *metadata(const json_t *old, size_t number)
{
	CLEANUP(free_p) char *name = xfmt("%s-endpoints-%zu", text_of(old, "name"), number);
	json_t *labels = json_object_get(old, "labels"), *ret = json_object();

	labels = json_is_object(labels) ? json_copy(labels) : json_object();
	(void)json_object_set_new(labels, SERVICE_LABEL, json_string(text_of(old, "name")));
	(void)json_object_set_new(labels, KUBE_FROM_ENDPOINTS, json_string("true"));
	(void)json_object_set_new(ret, "labels", labels);
	copy(old, "namespace", ret);
	copy(old, "annotations", ret);
	if (*text_of(old, "name"))
		(void)json_object_set_new(ret, "name", json_string(name));
	return ret;
}

static void add_slice(const json_t *old, const json_t *subset, bool v6, json_t *to)
{
	json_t *slice, *endpoints = json_array();

	add_endpoints(json_object_get(subset, "addresses"), true, v6, endpoints);
	add_endpoints(json_object_get(subset, "notReadyAddresses"), false, v6, endpoints);
	if (v6 && !json_array_size(endpoints)) {
		json_decref(endpoints);
		return;
	}
	slice = json_pack("{s:s, s:s, s:o, s:s, s:o}", "apiVersion", kube_object_version("EndpointSlice"), "kind", "EndpointSlice", "metadata",
			  metadata(json_object_get(old, "metadata"), json_array_size(to) + 1), "addressType", v6 ? "IPv6" : "IPv4", "endpoints", endpoints);
	copy(subset, "ports", slice);
	(void)json_array_append_new(to, slice);
}

json_t *kube_endpoints_slices(const json_t *json)
{
	const json_t *subsets = json_object_get(json, "subsets"), *labels = json_object_get(json_object_get(json, "metadata"), "labels");
	json_t *ret;

	if (strcasecmp(text_of(json, "kind"), "Endpoints") != 0 || strcmp(text_of(json, "apiVersion"), "v1") != 0)
		return NULL;
	ret = json_array();
	if (strcmp(text_of(labels, SKIP_LABEL), "true") == 0)
		return ret;
	for (size_t i = 0; i < json_array_size(subsets); i++) {
		add_slice(json, json_array_get(subsets, i), false, ret);
		add_slice(json, json_array_get(subsets, i), true, ret);
	}
	return ret;
}
