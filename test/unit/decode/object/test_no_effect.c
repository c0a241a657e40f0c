/* Valid settings that have no effect get a warning, and the usual ones get none. */
#include "test/unit/support/kube_decode.h"

#include "base/text.h"

#define OBJECT(metadata, spec, rest) \
	"{apiVersion: v1, kind: Service, metadata: {name: web, " metadata "}, spec: {clusterIP: 10.96.0.10, " spec "}" rest "}"
#define TCP "ports: [{port: 80}]"
#define NOTED(annotations) OBJECT("annotations: {" annotations "}", TCP, "")
#define SPEC(spec) OBJECT("", spec, "")
#define INGRESS ", status: {loadBalancer: {ingress: [{ip: 203.0.113.9}]}}"
#define BACKENDS(metadata, endpoints)                                                                                   \
	"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [" endpoints "], metadata: " \
	"{name: web-1, " metadata "labels: {kubernetes.io/service-name: web}}}"

static const struct {
	const char *yaml, *said; /* said NULL: nothing */
	bool in_cluster;         /* it is said there too */
} cases[] = {
	{ NOTED("sluice.io/forwarding: route"), "sluice.io/forwarding has no effect: did you mean sluice/forwarding?", true },
	{ NOTED("Sluice/forwarding: route"), "did you mean sluice/forwarding?", true },
	{ NOTED("slucie/sheduler: wrr"), "did you mean sluice/scheduler?", true },
	{ NOTED("sluice.health-check: tcp"), "did you mean sluice/health-check?", true },
	{ NOTED("forwarding: route"), "did you mean sluice/forwarding?", false },
	{ NOTED("example.org/weight: a, sluice.io/owner: b, height-of-it: c, slices/x: d"), NULL, false },
	{ OBJECT("labels: {sluice/forwarding: route}", TCP, ""), "as a label: write sluice/forwarding under", true },
	{ OBJECT("labels: {weight: heavy, app: sluice}", TCP, ""), NULL, false },
	{ NOTED("sluice/scheduler: wrrr"), "is wrrr, which is no scheduler of Linux: did you mean wrr?", true },
	{ NOTED("sluice/scheduler: leastconn"), "did you mean lc, or wlc with weights?", true },
	{ NOTED("sluice/scheduler: Round_Robin"), "did you mean rr, or wrr with weights?", true },
	{ NOTED("sluice/scheduler: loadbalance"), "no scheduler of Linux: the usual ones are", true },
	{ NOTED("sluice/scheduler: twos"), NULL, false },
	{ NOTED("sluice/health-check-interval: 6s, sluice/health-check-fall: '1'"), "without sluice/health-check", true },
	{ NOTED("sluice/health-check-interval: 6s, sluice/health-check: tcp"), NULL, false },
	{ NOTED("sluice/health-check: 'http://healthz'"), "for the page /healthz, write http:///healthz", true },
	{ NOTED("sluice/health-check: 'http://intranet/'"), NULL, false },
	{ SPEC(TCP ", sessionAffinityConfig: {clientIP: {timeoutSeconds: 5}}"), "without sessionAffinity: ClientIP", false },
	{ SPEC(TCP ", sessionAffinityConfig: {clientIP: {timeoutSeconds: 5}}, sessionAffinity: ClientIP"), NULL, false },
	{ SPEC("ports: [{port: 80, nodePort: 30080}]"), "spec.ports[0].nodePort has no effect without type: NodePort", false },
	{ SPEC(TCP ", type: NodePort"), "spec.ports[0] has no nodePort", false },
	{ SPEC("ports: [{port: 80, nodePort: 30080}], type: NodePort"), NULL, false },
	{ SPEC(TCP ", loadBalancerSourceRanges: [10.0.0.0/8]"), "every client can connect", false },
	{ SPEC(TCP ", type: LoadBalancer, loadBalancerIP: 203.0.113.9"), "spec.loadBalancerIP has no effect", false },
	{ SPEC(TCP ", type: LoadBalancer, healthCheckNodePort: 30000"), "spec.healthCheckNodePort has no effect", false },
	{ OBJECT("", TCP, INGRESS), "status.loadBalancer.ingress has no effect without type: LoadBalancer", false },
	{ OBJECT("", TCP ", type: LoadBalancer, loadBalancerIP: 203.0.113.9, loadBalancerSourceRanges: [10.0.0.0/8]", INGRESS),
	  NULL, false },
	{ BACKENDS("", "{addresses: [10.1.0.1]}, {addresses: [10.1.0.2, 10.1.0.3]}, {addresses: [10.1.0.4, 10.1.0.5]}"),
	  "endpoints[1].addresses[1] has no effect: only the first address counts", false },
	{ BACKENDS("annotations: {sluice.io/weight: '3'}, ", ""), "did you mean sluice/weight?", false },
	{ BACKENDS("annotations: {sluice/weight: '3'}, ", "{addresses: [10.1.0.1]}"), NULL, false },
};

struct found {
	struct text in_file;
	bool in_cluster;
};

static void add(void *ctx, const struct object_error *warning)
{
	text_add(ctx, "%s %s\n", warning->path, warning->reason);
}

static void search(void *ctx, struct json_t *tree, unsigned index)
{
	struct found *found = ctx;
	struct object_error error;
	struct change change;

	assert_int_equal(kube_object_decode(tree, &change, &error), OBJECT_OK);
	assert_string_equal(error.reason, ""); /* that would make `sluice status` fail */
	kube_object_no_effect(tree, &change, &error, add, &found->in_file);
	change_fini(&change);
	assert_int_equal(kube_object_accept(tree, &change, &error), OBJECT_OK);
	found->in_cluster = *error.reason;
	change_fini(&change);
}

static void each_setting_is_named_once(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct found found = { 0 };
		struct document_error error;
		const char *text;

		assert_int_equal(document_parse(cases[i].yaml, strlen(cases[i].yaml), false, search, &found, &error), 0);
		text = text_str(&found.in_file);
		if (cases[i].said ? !strstr(text, cases[i].said) || strchr(text, '\n')[1] : *text)
			fail_msg("%s gives:\n%s", cases[i].yaml, text);
		if (found.in_cluster != cases[i].in_cluster)
			fail_msg("%s gives %s warning in a cluster", cases[i].yaml, found.in_cluster ? "a" : "no");
		text_fini(&found.in_file);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_setting_is_named_once) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
