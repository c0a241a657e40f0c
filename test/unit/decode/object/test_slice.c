/* EndpointSlices: each field, what is refused, and what an accepted one may have. */
#include "test/unit/support/kube_decode.h"

#include "base/text.h"

static void a_full_slice(void **state)
{
	struct outcome o;
	struct slice *s = slice_of(&o, "apiVersion: discovery.k8s.io/v1\n"
				       "kind: EndpointSlice\n"
				       "metadata:\n"
				       "  name: web.abc-1\n"
				       "  namespace: shop\n"
				       "  labels: {kubernetes.io/service-name: web}\n"
				       "addressType: IPv4\n"
				       "ports:\n"
				       "- {name: http, port: 8080, protocol: TCP, appProtocol: x}\n"
				       "- {port: 53, protocol: udp}\n"
				       "- {name: all, port: null}\n"
				       "- {name: zero, port: 0}\n"
				       "- null\n"
				       "endpoints:\n"
				       "- addresses: [10.1.0.5, not read]\n"
				       "  nodeName: node-1\n"
				       "  targetRef: {kind: Pod, uid: abc}\n"
				       "- addresses: [10.1.0.06]\n"
				       "  conditions: {ready: false, serving: true, terminating: true}\n"
				       "- addresses: [10.1.0.7]\n"
				       "  conditions: {ready: null}\n"
				       "  nodeName: ''\n"
				       "  targetRef: {uid: null}\n"
				       "- addresses: []\n"
				       "- {hostname: x}\n"
				       "- null\n"
				       "- addresses: [10.1.0.8]\n"
				       "  conditions: {serving: false}\n");
	struct slice_endpoint *e = s->endpoints;

	assert_string_equal(s->ns, "shop");
	assert_string_equal(s->name, "web.abc-1");
	assert_string_equal(s->service, "web");
	assert_int_equal(s->family, AF_INET);
	assert_int_equal(s->n_ports, 2);
	assert_string_equal(s->ports[0].name, "http");
	assert_int_equal(s->ports[0].port, 8080);
	assert_int_equal(s->ports[0].proto, PROTO_TCP);
	assert_string_equal(s->ports[1].name, "");
	assert_int_equal(s->ports[1].proto, PROTO_UDP);
	assert_int_equal(s->n_endpoints, 4);
	assert_ip(&e[0].ip, "10.1.0.5");
	assert_true(e[0].node == slice_number("node-1") && e[0].node);
	assert_true(e[0].uid == slice_pod("abc") && e[0].uid);
	assert_true(e[0].ready && e[0].serving && !e[0].terminating);
	assert_ip(&e[1].ip, "10.1.0.6");
	assert_true(e[1].node == 0);
	assert_true(e[1].uid == 0);
	assert_true(!e[1].ready && e[1].serving && e[1].terminating);
	assert_true(e[2].ready && e[2].serving && !e[2].terminating);
	assert_true(e[2].node == 0);
	assert_true(e[3].ready && !e[3].serving && !e[3].terminating);
	change_fini(&o.change);

	s = slice_of(&o, SLICE("addressType: IPv6, ports: null, endpoints: [{addresses: ['FD00::0:5']}]"));
	assert_int_equal(s->family, AF_INET6);
	assert_int_equal(s->n_ports, 0);
	assert_ip(&s->endpoints[0].ip, "fd00::5");
	change_fini(&o.change);
	s = slice_of(&o, V4("ports: []"));
	assert_int_equal(s->n_endpoints, 0);
	change_fini(&o.change);
}

static void hints_for_the_same_are_kept_once(void **state)
{
	struct outcome o;
	struct slice *s = slice_of(&o, V4("endpoints: ["
					  "{addresses: [10.1.0.1], hints: {forZones: [{name: a}]}}, {addresses: [10.1.0.2], hints: {forZones: [{name: b}]}},"
					  "{addresses: [10.1.0.3], hints: {forZones: [{name: a}]}}, {addresses: [10.1.0.4], hints: {forNodes: [{name: a}]}},"
					  "{addresses: [10.1.0.5], hints: {}}, {addresses: [10.1.0.6]}]"));
	const struct slice_endpoint *e = s->endpoints;

	(void)state;
	assert_int_equal(s->n_endpoints, 6);
	assert_string_equal(e[0].hints->zones[0], "a");
	assert_null(e[0].hints->zones[1]);
	assert_null(e[0].hints->nodes);
	assert_string_equal(e[1].hints->zones[0], "b");
	assert_ptr_equal(e[2].hints, e[0].hints);
	assert_null(e[3].hints->zones);
	assert_string_equal(e[3].hints->nodes[0], "a");
	assert_null(e[4].hints);
	assert_null(e[5].hints);
	change_fini(&o.change);
}

static void bad_slices(void **state)
{
	static const struct refusal cases[] = {
		{ SLICE_META(", labels: {kubernetes.io/service-name: 1}", "addressType: IPv4"),
		  "metadata.labels.kubernetes.io/service-name must be a string, is 1" },
		{ SLICE_META(", labels: {kubernetes.io/service-name: a.b}", "addressType: IPv4"),
		  "metadata.labels.kubernetes.io/service-name must be the name of a Service, is \"a.b\"" },
		{ SLICE("ports: []"), "addressType is missing: IPv4 or IPv6" },
		{ SLICE("addressType: ''"), "addressType is missing: IPv4 or IPv6" },
		{ SLICE("addressType: ipv4"), "addressType must be IPv4, IPv6 or FQDN, is \"ipv4\"" },
		{ SLICE("addressType: 4"), "addressType must be a string, is 4" },
		{ V4("ports: {}"), "ports must be a list, is a mapping" },
		{ V4("ports: [80]"), "ports[0] must be a mapping, is 80" },
		{ V4("ports: [{port: 65536}]"), "ports[0].port must be a whole number from 0 to 65535, is 65536" },
		{ V4("ports: [{port: x}]"), "ports[0].port must be a whole number from 0 to 65535, is \"x\"" },
		{ V4("ports: [{port: 1, protocol: x}]"), "ports[0].protocol must be TCP, UDP or SCTP, is \"x\"" },
		{ V4("ports: [{port: 1, name: UP}]"), "ports[0].name must be a DNS label (a-z, 0-9 and -), is \"UP\"" },
		{ V4("ports: [{port: 1, name: a}, {port: 2, name: a}]"), "ports[1].name must differ from that of an earlier port, is \"a\"" },
		{ V4("ports: [{port: 1}, {port: 2}]"), "ports[1].name must differ from that of an earlier port, is \"\"" },
		{ V4("endpoints: 5"), "endpoints must be a list, is 5" },
		{ ENDPOINT("5"), "endpoints[0] must be a mapping, is 5" },
		{ ENDPOINT("{addresses: 10.0.0.1}"), "endpoints[0].addresses must be a list, is \"10.0.0.1\"" },
		{ ENDPOINT("{addresses: [5]}"), "endpoints[0].addresses[0] must be a string, is 5" },
		{ ENDPOINT("{addresses: [null]}"), "endpoints[0].addresses[0] must be an IP address, is absent" },
		{ ENDPOINT("{addresses: [example.org]}"), "endpoints[0].addresses[0] must be an IP address, is \"example.org\"" },
		{ ENDPOINT("{addresses: ['fd00::1']}"),
		  "endpoints[0].addresses[0] must be an IPv4 address as addressType says, is fd00::1" },
		{ ENDPOINT("{addresses: [127.0.0.1]}"),
		  "endpoints[0].addresses[0] is 127.0.0.1, a loopback address: it cannot be used here" },
		{ ENDPOINT("{addresses: [0.0.0.0]}"),
		  "endpoints[0].addresses[0] is 0.0.0.0, the unspecified address: it cannot be used here" },
		{ ENDPOINT("{addresses: [169.254.0.1]}"),
		  "endpoints[0].addresses[0] is 169.254.0.1, a link-local address: it cannot be used here" },
		{ ENDPOINT("{addresses: [239.0.0.1]}"),
		  "endpoints[0].addresses[0] is 239.0.0.1, a multicast address: it cannot be used here" },
		{ ENDPOINT("{addresses: [10.0.0.1], conditions: []}"), "endpoints[0].conditions must be a mapping, is a list" },
		{ ENDPOINT("{addresses: [10.0.0.1], conditions: {ready: maybe}}"),
		  "endpoints[0].conditions.ready must be true or false, is \"maybe\"" },
		{ ENDPOINT("{addresses: [10.0.0.1], conditions: {serving: 1}}"),
		  "endpoints[0].conditions.serving must be true or false, is 1" },
		{ ENDPOINT("{addresses: [10.0.0.1], conditions: {terminating: {}}}"),
		  "endpoints[0].conditions.terminating must be true or false, is a mapping" },
		{ ENDPOINT("{addresses: [10.0.0.1], nodeName: 1}"), "endpoints[0].nodeName must be a string, is 1" },
		{ ENDPOINT("{addresses: [10.0.0.1], targetRef: x}"), "endpoints[0].targetRef must be a mapping, is \"x\"" },
		{ ENDPOINT("{addresses: [10.0.0.1], targetRef: {uid: 1}}"), "endpoints[0].targetRef.uid must be a string, is 1" },
	};

	check(cases, ARRAY_SIZE(cases), OBJECT_INVALID);
}

/* An object whose list at key has one item more than allowed. */
static json_t *overfull(const char *yaml_of_rest, const char *parent, const char *key, json_t *item, size_t n)
{
	json_t *object = json_loads(yaml_of_rest, 0, NULL), *list = json_array();

	for (size_t i = 0; i < n; i++)
		(void)json_array_append(list, item);
	json_decref(item);
	(void)json_object_set_new(*parent ? json_object_get(object, parent) : object, key, list);
	return object;
}

static void lists_are_limited(void **state)
{
	static const char slice[] = "{\"apiVersion\":\"discovery.k8s.io/v1\",\"kind\":\"EndpointSlice\",\"metadata\":{\"name\":\"w\","
				    "\"labels\":{\"kubernetes.io/service-name\":\"w\"}},\"addressType\":\"IPv4\"}";
	struct {
		json_t *object;
		const char *path;
	} cases[] = {
		{ overfull(slice, "", "ports", json_pack("{}"), SLICE_PORTS_MAX + 1), "ports" },
		{ overfull(slice, "", "endpoints", json_pack("{}"), SLICE_ENDPOINTS_MAX + 1), "endpoints" },
	};
	json_t *fits = overfull(slice, "", "endpoints", json_pack("{s:[s]}", "addresses", "10.0.0.1"), SLICE_ENDPOINTS_MAX);
	struct object_error error;
	struct change change;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		assert_int_equal(kube_object_decode(cases[i].object, &change, &error), OBJECT_INVALID);
		assert_string_equal(error.path, cases[i].path);
		assert_non_null(strstr(error.reason, "more than"));
		json_decref(cases[i].object);
	}
	assert_int_equal(kube_object_decode(fits, &change, &error), OBJECT_OK);
	assert_int_equal(change.slice->n_endpoints, SLICE_ENDPOINTS_MAX);
	change_fini(&change);
	json_decref(fits);
}

/* An accepted slice may have a port or an endpoint that sluice cannot use. Only that one is ignored. */
static void what_was_accepted_is_used_as_far_as_it_goes(void **state)
{
	json_t *json = json_pack("{s:s, s:s, s:{s:s, s:s, s:{s:s}}, s:s, s:[{s:s, s:i}, {s:s, s:i}], s:[{s:[s], s:{s:b}, s:s}, {s:[s]}]}", "apiVersion",
				 "discovery.k8s.io/v1", "kind", "EndpointSlice", "metadata", "name", "a", "namespace", "b", "labels",
				 "kubernetes.io/service-name", "web", "addressType", "IPv4", "ports", "name", "x", "port", 70000, "name", "y", "port", 80,
				 "endpoints", "addresses", "239.1.1.1", "conditions", "terminating", 1, "nodeName", "n", "addresses", "10.1.0.5");
	struct object_error error;
	struct change change;

	assert_non_null(json);
	assert_int_equal(kube_object_decode(json, &change, &error), OBJECT_INVALID);
	assert_int_equal(kube_object_accept(json, &change, &error), OBJECT_OK);
	assert_string_equal(error.path, "ports[0].port");
	assert_non_null(strstr(error.reason, "is 70000: ignored"));
	assert_int_equal(change.slice->n_ports, 1);
	assert_int_equal(change.slice->ports[0].port, 80);
	assert_int_equal(change.slice->n_endpoints, 1);
	assert_ip(&change.slice->endpoints[0].ip, "10.1.0.5");
	assert_false(change.slice->endpoints[0].terminating);
	assert_null(change.slice->endpoints[0].node);
	change_fini(&change);
	json_decref(json);
}

/* The label may have a value that no Service can have as its name. Then the slice belongs to no
 * Service, which is not the same as an unknown one. */
static void an_accepted_slice_of_no_service(void **state)
{
	json_t *json = json_pack("{s:s, s:s, s:{s:s, s:s, s:{s:s}}, s:s}", "apiVersion", "discovery.k8s.io/v1", "kind", "EndpointSlice", "metadata", "name",
				 "a", "namespace", "b", "labels", "kubernetes.io/service-name", "Foo_Bar", "addressType", "IPv4");
	struct object_error error;
	struct change change;

	assert_non_null(json);
	assert_int_equal(kube_object_decode(json, &change, &error), OBJECT_INVALID);
	assert_int_equal(kube_object_accept(json, &change, &error), OBJECT_SKIPPED);
	json_decref(json);
}

static void when_endpoints_changed(void **state)
{
	static const struct {
		const char *annotations;
		int64_t triggered;
	} cases[] = {
		{ "", 0 },
		{ ", annotations: {endpoints.kubernetes.io/last-change-trigger-time: '2026-01-02T03:04:05.25Z'}", 1767323045 },
		{ ", annotations: {endpoints.kubernetes.io/last-change-trigger-time: soon}", 0 },
		{ ", annotations: {endpoints.kubernetes.io/last-change-trigger-time: 5}", 0 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *yaml = xfmt("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: x, labels: {kubernetes.io/service-name: web}%s},"
						  " addressType: IPv4}", cases[i].annotations);
		struct outcome o;

		decode(yaml, &o);
		assert_int_equal(o.result, OBJECT_OK);
		assert_int_equal(o.change.slice->triggered, cases[i].triggered);
		change_fini(&o.change);
	}
}

static void one_weight_for_all_endpoints(void **state)
{
	static const struct {
		const char *annotations;
		uint16_t weight;
		const char *sentence;
	} cases[] = {
		{ "other/key: '7'", 0, "" },
		{ "sluice/weight: '3'", 3, "" },
		{ "sluice/weight: 65535", 65535, "" },
		{ "sluice/weight: '-1'", 0, "metadata.annotations.sluice/weight must be a number from 0 to 65535, is \"-1\": using 1" },
		{ "sluice/weight: '65536'", 0, "metadata.annotations.sluice/weight must be a number from 0 to 65535, is \"65536\": using 1" },
		{ "sluice/weight: 3 kg", 0, "metadata.annotations.sluice/weight must be a number from 0 to 65535, is \"3 kg\": using 1" },
		{ "sluice/weight: [3]", 0, "metadata.annotations.sluice/weight must be a number from 0 to 65535, is a list: using 1" },
		{ "sluice/wieght: '3'", 0, "metadata.annotations.sluice/wieght is not an annotation of EndpointSlices "
					   "(did you mean sluice/weight?): using 1" },
		{ "sluice/forwarding: direct", 0, "metadata.annotations.sluice/forwarding is not an annotation of EndpointSlices, "
						  "is \"direct\": ignored" },
		{ "sluice/wait: '3'", 0, "metadata.annotations.sluice/wait is not an annotation of EndpointSlices, is \"3\": ignored" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *yaml = xfmt("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: x, labels: {kubernetes.io/service-name: web},"
						  " annotations: {%s}}, addressType: IPv4}", cases[i].annotations);
		struct outcome o;

		decode(yaml, &o);
		assert_int_equal(o.result, OBJECT_OK);
		assert_string_equal(o.sentence, cases[i].sentence);
		assert_int_equal(o.change.slice->weight, cases[i].weight);
		change_fini(&o.change);
	}
}

/* As in LVS: no new connections. */
static void weight_0_takes_all_out_of_service(void **state)
{
	static const char *const weights[] = { "0", "'0'", "1" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(weights); i++) {
		CLEANUP(free_p) char *yaml = xfmt("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: x, labels: {kubernetes.io/service-name: web},"
						  " annotations: {sluice/weight: %s}}, addressType: IPv4, endpoints: [{addresses: [10.1.0.1]}, {addresses: [10.1.0.2]}]}", weights[i]);
		struct outcome o;

		decode(yaml, &o);
		assert_string_equal(o.sentence, "");
		for (size_t e = 0; e < 2; e++) {
			assert_int_equal(o.change.slice->endpoints[e].ready, i == 2);
			assert_true(o.change.slice->endpoints[e].serving);
		}
		change_fini(&o.change);
	}
}

static void backups(void **state)
{
	static const char *const values[] = { "'true'", "true", "'false'", "false", "sorry" };

	for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
		CLEANUP(free_p) char *yaml = xfmt("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, "
						  "metadata: {name: x, labels: {kubernetes.io/service-name: web}, "
						  "annotations: {sluice/backup: %s}}}", values[i]);
		struct outcome o;

		decode(yaml, &o);
		assert_int_equal(o.change.slice->backup, i < 2 || i == 4);
		assert_int_equal(strstr(o.sentence, "must be \"true\" or \"false\"") != NULL, i == 4);
		change_fini(&o.change);
	}
}

static void unusable_hostnames_are_ignored(void **state)
{
	struct outcome o;
	const struct slice *slice = slice_of(&o, ENDPOINT("{addresses: [10.1.0.1], hostname: 1st}, {addresses: [10.1.0.2]}, "
							  "{addresses: [10.1.0.3], hostname: 'a b'}, "
							  "{addresses: [10.1.0.4], hostname: 7}, "
							  "{addresses: [10.1.0.5], hostname: web5}"));

	for (size_t i = 0; i < 4; i++)
		assert_string_equal(slice_hostname(slice, i), "");
	assert_string_equal(slice_hostname(slice, 4), "web5");
	change_fini(&o.change);
}

static void endpoints_have_hostnames_but_only_in_files(void **state)
{
	json_auto_t *endpoints = json_pack("{s:s, s:s, s:{s:s, s:s}, s:[{s:[{s:s, s:s}], s:[{s:i}]}]}", "apiVersion", "v1",
					   "kind", "Endpoints", "metadata", "name", "web", "namespace", "shop", "subsets",
					   "addresses", "ip", "10.1.0.5", "hostname", "web5", "ports", "port", 80);
	json_auto_t *slices = kube_endpoints_slices(endpoints);
	struct outcome o = { 0 };

	assert_int_equal(kube_object_decode(json_array_get(slices, 0), &o.change, &o.error), OBJECT_OK);
	assert_string_equal(slice_hostname(o.change.slice, 0), "web5");
	change_fini(&o.change);
	assert_int_equal(kube_object_accept(json_array_get(slices, 0), &o.change, &o.error), OBJECT_OK);
	assert_null(o.change.slice->hostnames);
	change_fini(&o.change);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(endpoints_have_hostnames_but_only_in_files),
		cmocka_unit_test(unusable_hostnames_are_ignored),
		cmocka_unit_test(backups),
		cmocka_unit_test(a_full_slice),
		cmocka_unit_test(hints_for_the_same_are_kept_once),
		cmocka_unit_test(bad_slices),
		cmocka_unit_test(lists_are_limited),
		cmocka_unit_test(what_was_accepted_is_used_as_far_as_it_goes),
		cmocka_unit_test(an_accepted_slice_of_no_service),
		cmocka_unit_test(when_endpoints_changed), cmocka_unit_test(one_weight_for_all_endpoints), cmocka_unit_test(weight_0_takes_all_out_of_service),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
