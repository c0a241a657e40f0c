#include "test/unit/support/unit.h"

#include "base/text.h"
#include "core/model/node.h"
#include "source/kube/claims.h"

#include <jansson.h>
#include <string.h>

#define PROXY "'hostNetwork': true, 'containers': [{'name': 'kube-proxy'}]"
#define TERMS(terms) \
	PROXY ", 'affinity': {'nodeAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': " \
	"{'nodeSelectorTerms': [" terms "]}}}"
#define TERM(key, operator, value) \
	"{'matchExpressions': [{'key': '" key "', 'operator': '" operator "', 'values': ['" value "']}]}"
#define MIRROR "{'metadata': {'name': 'p', 'annotations': {'kubernetes.io/config.mirror': 'x'}}, 'spec': {" PROXY "}}"
#define NODE "{'metadata': {'name': 'n1', 'labels': {'pool': 'a', 'sluice/serve': 'yes'}}}"

/* item: JSON with single quotes. */
static json_t *list_of(const char *item)
{
	CLEANUP(free_p) char *text = xfmt("{'items': [%s]}", item);
	json_t *list;

	for (char *c = text; (c = strchr(c, '\''));)
		*c = '"';
	list = json_loads(text, 0, NULL);
	assert_non_null(list);
	return list;
}

static json_t *daemonset_of(const char *spec)
{
	CLEANUP(free_p) char *item = xfmt("{'metadata': {'name': 'd'}, 'spec': {'template': {'spec': {%s}}}}", spec);

	return list_of(item);
}

/* Takes the lists. */
static struct kube_claims claims_of(json_t *nodes, json_t *daemonsets, json_t *pods)
{
	const json_t *node = json_array_get(json_object_get(nodes, "items"), 0);
	const json_t *labels = json_object_get(json_object_get(node, "metadata"), "labels");
	CLEANUP(free_p) char *text = json_dumps(labels, 0);
	const struct node self = { .name = "n1", .labels = text ? text : "", .back = json_object_get(labels, NODE_LABEL_BACK) };
	json_t *const objects[] = { daemonsets, json_array_get(json_object_get(pods, "items"), 0) };
	struct kube_claims claims;

	kube_claims_read(node ? &self : NULL, objects, &claims);
	json_decref(nodes);
	json_decref(daemonsets);
	json_decref(pods);
	return claims;
}

static void a_daemonset_counts_by_what_it_runs_and_where(void **state)
{
	static const struct {
		bool claims;
		const char *spec;
	} cases[] = {
		{ true, PROXY },
		{ true, "'hostNetwork': true, 'containers': [{'name': 'worker', 'command': ['/usr/local/bin/kube-proxy']}]" },
		{ true, "'hostNetwork': true, 'containers': [{}, {'image': 'example.test:5000/a/kube-proxy:v1'}]" },
		{ false, "'hostNetwork': true, 'containers': [{'name': 'kube-proxy-metrics', 'image': 'kube-proxy/other'}]" },
		{ false, "'hostNetwork': true, 'containers': [{'name': 'sluice', 'args': ['--config=/var/lib/kube-proxy']}]" },
		{ false, "'containers': [{'name': 'kube-proxy'}]" },
		{ true, PROXY ", 'nodeSelector': {'pool': 'a'}" },
		{ false, PROXY ", 'nodeSelector': {'pool': 'b'}" },
		{ false, PROXY ", 'nodeSelector': {'missing': 'true'}" },
		{ false, TERMS(TERM("sluice/serve", "NotIn", "yes") "," TERM("sluice/back", "In", "yes")) },
		{ true, TERMS(TERM("pool", "In", "b") "," TERM("type", "NotIn", "fargate")) },
		{ true, TERMS(TERM("pool", "Exists", "")) },
		{ false, TERMS(TERM("pool", "DoesNotExist", "")) },
		{ false, TERMS("{'matchFields': [{'key': 'metadata.name', 'operator': 'NotIn', 'values': ['n1']}]}, {}") },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct kube_claims claims = claims_of(list_of(NODE), daemonset_of(cases[i].spec), list_of(""));

		if (strcmp(claims.claimant, cases[i].claims ? "the DaemonSet d" : "") != 0)
			fail_msg("case %zu: %s", i, cases[i].spec);
		assert_true(claims.given && !claims.back && !claims.unsure);
		assert_int_equal(claims.left_out, strstr(cases[i].spec, "sluice/back") != NULL);
	}
}

static void labels_static_pods_and_missing_lists(void **state)
{
	const char *bound = PROXY ", 'nodeSelector': {'sluice/back': 'yes'}";
	struct kube_claims claims = claims_of(list_of(NODE), daemonset_of(bound), list_of("{'spec': {" PROXY "}}"));

	assert_true(claims.left_out && !*claims.claimant);
	claims = claims_of(list_of("{'metadata': {'labels': {'sluice/back': 'yes'}}}"), daemonset_of(bound), list_of(""));
	assert_true(claims.back && !claims.given && !claims.left_out && *claims.claimant);
	claims = claims_of(list_of(NODE), list_of(""), list_of(MIRROR));
	assert_string_equal(claims.claimant, "the static pod p");
	assert_true(claims_of(list_of(NODE), NULL, list_of("")).unsure);
	claims = claims_of(list_of(""), daemonset_of(bound), list_of(""));
	assert_true(claims.unsure && !claims.left_out);
}

static void a_node_that_kube_proxy_avoids_is_not_given(void **state)
{
	static const struct {
		bool avoided;
		int pods;
		const char *selector;
	} cases[] = {
		{ true, 3, "'pool': 'b'" },
		{ true, 0, "'pool': 'b', 'sluice/back': 'yes'" },
		{ false, 0, "'switched': 'off'" },
		{ false, 3, "'kubernetes.io/os': 'windows'" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		CLEANUP(free_p) char *item = xfmt("{'status': {'observedGeneration': 1, 'desiredNumberScheduled': %d}, "
						  "'spec': {'template': {'spec': {" PROXY ", 'nodeSelector': {%s}}}}}",
						  cases[i].pods, cases[i].selector);
		const struct kube_claims claims = claims_of(list_of(NODE), list_of(item), NULL);

		assert_int_equal(claims.avoided, cases[i].avoided);
		assert_true(!claims.left_out && !claims.unsure && !*claims.claimant);
	}
}

/* Puts a value of another type in one place of the tree. */
static void damage(json_t *tree, unsigned *seed)
{
	static const char *const others[] = { "null", "1", "\"\"", "[]", "{}", "[[null]]", "true" };

	for (;;) {
		const size_t n = json_array_size(tree) + json_object_size(tree), at = n ? (size_t)rand_r(seed) % n : 0;
		void *iter = json_object_iter(tree);
		json_t *child, *other;

		for (size_t i = 0; iter && i < at; i++)
			iter = json_object_iter_next(tree, iter);
		child = iter ? json_object_iter_value(iter) : json_array_get(tree, at);
		if (json_array_size(child) + json_object_size(child) && rand_r(seed) % 8) {
			tree = child;
			continue;
		}
		other = json_loads(others[(size_t)rand_r(seed) % ARRAY_SIZE(others)], JSON_DECODE_ANY, NULL);
		(void)(iter ? json_object_iter_set_new(tree, iter, other) : json_array_set_new(tree, at, other));
		return;
	}
}

static void no_damaged_list_gives_the_node_to_sluice(void **state)
{
	for (unsigned round = 0; round < 3000; round++) {
		json_t *lists[] = { list_of("{'metadata': {'name': 'n1', 'labels': {'pool': 'a'}}}"),
				    daemonset_of(TERMS(TERM("pool", "In", "a")) ", 'nodeSelector': {'pool': 'a'}"),
				    list_of(MIRROR) };
		unsigned seed = round;
		struct kube_claims claims;

		damage(lists[round % 3], &seed);
		claims = claims_of(lists[0], lists[1], lists[2]);
		assert_true(!claims.given && !claims.left_out && *claims.claimant);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_daemonset_counts_by_what_it_runs_and_where),
		cmocka_unit_test(labels_static_pods_and_missing_lists),
		cmocka_unit_test(a_node_that_kube_proxy_avoids_is_not_given),
		cmocka_unit_test(no_damaged_list_gives_the_node_to_sluice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
