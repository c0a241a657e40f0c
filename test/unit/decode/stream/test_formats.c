/* The same objects in JSON and protobuf must give the same result. Their values are random:
 * valid, invalid and absent. */
#include "test/unit/support/kube_answer.h"

#include "decode/stream/stream.h"

#define ROUNDS 400
#define ITEMS 25

static uint32_t seed = 20260102;

static unsigned pick(unsigned n)
{
	seed ^= seed << 13;
	seed ^= seed >> 17;
	seed ^= seed << 5;
	return seed % n;
}

/* One of the words, which are separated by spaces; the first ones are more likely. */
static json_t *word(const char *words)
{
	unsigned n = 1, i;
	size_t length;

	for (const char *at = words; (at = strchr(at, ' ')); at++)
		n++;
	for (i = pick(pick(n) + 1); i; i--)
		words = strchr(words, ' ') + 1;
	length = strcspn(words, " ");
	return json_stringn(words, length);
}

/* Usually sets key to one of the words. */
static void some(json_t *object, const char *key, const char *words)
{
	if (pick(5))
		(void)json_object_set_new(object, key, word(words));
}

static void number(json_t *object, const char *key, const int *numbers, unsigned n)
{
	if (pick(6))
		(void)json_object_set_new(object, key, json_integer(numbers[pick(pick(n) + 1)]));
}

static void several(json_t *object, const char *key, unsigned most, const char *words)
{
	json_t *list = json_array();

	for (unsigned n = pick(most + 1); n; n--)
		(void)json_array_append_new(list, word(words));
	(void)json_object_set_new(object, key, list);
}

static void flag(json_t *object, const char *key)
{
	if (pick(2))
		(void)json_object_set_new(object, key, json_boolean(pick(2)));
}

static json_t *inner(json_t *object, const char *key)
{
	json_t *value = json_object();

	(void)json_object_set_new(object, key, value);
	return value;
}

static json_t *entry(json_t *object, const char *key)
{
	json_t *list = json_object_get(object, key), *value = json_object();

	if (!list) {
		list = json_array();
		(void)json_object_set_new(object, key, list);
	}
	(void)json_array_append_new(list, value);
	return value;
}

#define IPS "10.96.0.10 10.96.0.11 fd00::10 192.0.2.7 None 10.96.0.300 127.0.0.1 0.0.0.0 x"
#define NAMES "web db a-1 dns Web"
static const int ports[] = { 80, 443, 53, 8080, 65535, 0, -1, 70000 };

static void make_meta(json_t *object)
{
	json_t *meta = inner(object, "metadata"), *labels = inner(meta, "labels"), *annotations = inner(meta, "annotations");

	(void)json_object_set_new(meta, "name", word("web db-1 a b c d e f Bad_ \xc3\xa4"));
	some(meta, "namespace", "shop default n-2 N");
	some(meta, "resourceVersion", "1 22 4444444444");
	some(meta, "creationTimestamp", "2026-01-02T03:04:05Z 1970-01-01T00:00:00Z 1969-12-31T23:59:59Z 2400-02-29T00:00:00Z");
	if (!pick(4))
		some(meta, "deletionTimestamp", "2026-01-02T03:04:05Z");
	some(meta, "uid", "5e3a7c1a-1111-2222-3333-444444444444");
	(void)entry(meta, "managedFields");
	some(labels, "kubernetes.io/service-name", "web web web db We_b");
	some(labels, "topology.kubernetes.io/zone", "a b");
	if (!pick(20))
		some(labels, "service.kubernetes.io/headless", "x");
	if (!pick(3))
		some(annotations, "sluice/drain-limit", "30s none soon");
	if (!pick(3))
		some(annotations, "sluice/scheduler", "rr wlc R\xc3\xa4");
	some(annotations, "note", "\xf0\x9f\x98\x80 x");
}

static void make_service(json_t *object)
{
	static const int seconds[] = { 600, 10800, 86400, 0, 90000 };
	json_t *spec = inner(object, "spec"), *balancer = inner(inner(object, "status"), "loadBalancer");

	some(spec, "type", "ClusterIP NodePort LoadBalancer LoadBalancer ExternalName Other");
	some(spec, "clusterIP", "10.96.0.10 " IPS);
	if (pick(2))
		several(spec, "clusterIPs", 2, "10.96.0.10 fd00::10 " IPS);
	if (pick(2))
		several(spec, "ipFamilies", 2, "IPv4 IPv6 IPv5");
	several(spec, "externalIPs", 3, IPS);
	several(spec, "loadBalancerSourceRanges", 2, "10.0.0.0/8 fd00::/8 10.0.0.0/33");
	some(spec, "sessionAffinity", "None ClientIP ClientIP Cookie");
	some(spec, "externalTrafficPolicy", "Cluster Local Other");
	some(spec, "internalTrafficPolicy", "Cluster Local Other");
	number(spec, "healthCheckNodePort", ports, ARRAY_SIZE(ports));
	if (pick(2))
		number(inner(inner(spec, "sessionAffinityConfig"), "clientIP"), "timeoutSeconds", seconds, ARRAY_SIZE(seconds));
	for (unsigned n = pick(4); n; n--) {
		json_t *port = entry(spec, "ports");

		some(port, "name", NAMES);
		some(port, "protocol", "TCP UDP SCTP ICMP");
		(void)json_object_set_new(port, "port", json_integer(ports[pick(pick(ARRAY_SIZE(ports)) + 1)])); /* Go always writes it */
		number(port, "nodePort", ports, ARRAY_SIZE(ports));
	}
	for (unsigned n = pick(3); n; n--) {
		json_t *ingress = entry(balancer, "ingress");

		some(ingress, "ip", IPS);
		some(ingress, "ipMode", "VIP Proxy");
	}
}

static void make_hints(json_t *endpoint, const char *key)
{
	json_t *hints = json_object_get(endpoint, "hints");

	for (unsigned n = pick(3); n; n--)
		(void)json_object_set_new(entry(hints, key), "name", word("a b c"));
}

static void make_slice(json_t *object)
{
	(void)json_object_set_new(object, "addressType", word("IPv4 IPv4 IPv6 FQDN IPv5"));
	for (unsigned n = pick(4); n; n--) {
		json_t *port = entry(object, "ports");

		some(port, "name", NAMES);
		some(port, "protocol", "TCP UDP SCTP ICMP");
		number(port, "port", ports, ARRAY_SIZE(ports));
	}
	for (unsigned n = pick(5); n; n--) {
		json_t *endpoint = entry(object, "endpoints"), *conditions = inner(endpoint, "conditions");

		several(endpoint, "addresses", 2, "10.1.0.5 10.1.0.6 10.1.0.7 10.1.0.8 fd00::5 169.254.1.1");
		flag(conditions, "ready");
		flag(conditions, "serving");
		flag(conditions, "terminating");
		some(endpoint, "nodeName", "n1 n2");
		if (pick(2))
			some(inner(endpoint, "targetRef"), "uid", "u1 u2");
		(void)inner(endpoint, "hints");
		make_hints(endpoint, "forZones");
		make_hints(endpoint, "forNodes");
	}
}

static void make_node(json_t *object)
{
	json_t *spec = inner(object, "spec"), *status = inner(object, "status");

	some(spec, "podCIDR", "10.1.0.0/24 x");
	several(spec, "podCIDRs", 2, "10.1.0.0/24 fd00:1::/64 10.1.0.0/99");
	if (!pick(3))
		some(entry(spec, "taints"), "key", "ToBeDeletedByClusterAutoscaler node.kubernetes.io/not-ready");
	for (unsigned n = pick(4); n; n--) {
		json_t *address = entry(status, "addresses");

		(void)json_object_set_new(address, "type", word("InternalIP ExternalIP Hostname"));
		(void)json_object_set_new(address, "address", word("192.0.2.1 fd00::1 n1"));
	}
}

/* The events, one after the other. */
struct heard {
	struct { struct kube_event event; struct object_error error; char version[32]; } v[ITEMS];
	size_t n;
};

static void on_event(void *ctx, struct kube_event *event)
{
	struct heard *told = ctx;

	assert_true(told->n < ITEMS);
	told->v[told->n].event = *event;
	event->change = (struct change){ 0 };
	if (event->error)
		told->v[told->n].error = *event->error;
	(void)snprintf(told->v[told->n].version, sizeof(told->v[0].version), "%s", event->version);
	told->n++;
}

static void decode(enum kube_format format, const char *kind, const char *bytes, size_t n, struct heard *told)
{
	struct kube_stream *stream = kube_stream_new(format, false, kind, on_event, told);
	struct kube_list list;
	struct err err;

	*told = (struct heard){ .n = 0 };
	if (kube_stream_feed(stream, bytes, n, &err) < 0 || kube_stream_end(stream, &list, &err) < 0)
		fail_msg("%s", err.text);
	assert_string_equal(list.version, "77");
	kube_stream_free(stream);
}

static bool same(const struct kube_event *a, const struct kube_event *b)
{
	if (a->kind != b->kind || a->change.kind != b->change.kind)
		return false;
	if (a->kind == KUBE_OBJECT)
		return change_equal(&a->change, &b->change);
	if (a->kind != KUBE_SKIPPED)
		return true;
	return strcmp(a->change.name, b->change.name) == 0 && strcmp(a->change.ns ? a->change.ns : "", b->change.ns ? b->change.ns : "") == 0;
}

static void compare(struct heard *json, struct heard *wire, const json_t *list, unsigned *counts)
{
	assert_int_equal(json->n, ITEMS);
	assert_int_equal(wire->n, ITEMS);
	for (size_t i = 0; i < ITEMS; i++) {
		const struct object_error *a = &json->v[i].error, *b = &wire->v[i].error;

		if (!same(&json->v[i].event, &wire->v[i].event) || strcmp(a->reason, b->reason) != 0 || strcmp(a->path, b->path) != 0 ||
		    strcmp(a->name, b->name) != 0 || strcmp(json->v[i].version, wire->v[i].version) != 0)
			fail_msg("%s\n JSON %d %s %s %s\n protobuf %d %s %s %s",
				 json_dumps(json_array_get(json_object_get(list, "items"), i), 0), json->v[i].event.kind, a->name,
				 a->path, a->reason, wire->v[i].event.kind, b->name, b->path, b->reason);
		counts[json->v[i].event.kind]++;
		change_fini(&json->v[i].event.change);
		change_fini(&wire->v[i].event.change);
	}
}

static void round_of(const char *kind, const char *version, void (*make)(json_t *object), unsigned *counts)
{
	static struct heard json, wire;
	json_t *list = json_pack("{s:s+, s:s, s:{s:s}}", "kind", kind, "List", "apiVersion", version, "metadata", "resourceVersion", "77");
	struct text bytes = { 0 };
	char *text;

	for (unsigned i = 0; i < ITEMS; i++) {
		json_t *item = entry(list, "items");

		make_meta(item);
		make(item);
	}
	text = json_dumps(list, JSON_COMPACT);
	wire_body(&bytes, list);
	decode(KUBE_JSON, kind, text, strlen(text), &json);
	decode(KUBE_PROTOBUF, kind, bytes.s, bytes.n, &wire);
	compare(&json, &wire, list, counts);
	free(text);
	text_fini(&bytes);
	json_decref(list);
}

static void both_formats_say_the_same(void **state)
{
	unsigned counts[3][KUBE_UNKNOWN + 1] = { 0 };

	for (unsigned i = 0; i < ROUNDS; i++) {
		round_of("Service", "v1", make_service, counts[0]);
		round_of("EndpointSlice", "discovery.k8s.io/v1", make_slice, counts[1]);
		round_of("Node", "v1", make_node, counts[2]);
	}
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++) /* not all of one kind, or little was compared */
		if (counts[i][KUBE_OBJECT] < 500 || counts[i][KUBE_INVALID] < 500)
			fail_msg("%zu: %u objects, %u passed, %u invalid", i, counts[i][KUBE_OBJECT], counts[i][KUBE_SKIPPED], counts[i][KUBE_INVALID]);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(both_formats_say_the_same) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
