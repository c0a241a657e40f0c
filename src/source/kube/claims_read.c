/* Finds kube-proxy among DaemonSets and static pods by what they run, and whether they select this node. */
#include "source/kube/claims.h"

#include "base/text.h"
#include "core/model/node.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define PROXY "kube-proxy"

/* path: keys with dots between them. NULL: one of them is missing. */
static const json_t *at(const json_t *value, const char *path)
{
	while (value && *path) {
		const size_t n = strcspn(path, ".");
		CLEANUP(free_p) char *key = xfmt("%.*s", (int)n, path);

		value = json_object_get(value, key);
		path += n + (path[n] == '.');
	}
	return value;
}

static const char *text_of(const json_t *value)
{
	return json_is_string(value) ? json_string_value(value) : "";
}

/* "/usr/local/bin/kube-proxy", "example.test/kube-proxy:v1" */
static bool names_proxy(const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;

	return strcspn(name, ":@") == strlen(PROXY) && strncmp(name, PROXY, strlen(PROXY)) == 0;
}

/* runs_kube_proxy() in deploy/kubectl/pods.py has to agree. */
static bool runs_proxy(const json_t *spec)
{
	const json_t *container;
	size_t i;

	json_array_foreach(at(spec, "containers"), i, container)
		if (names_proxy(text_of(at(container, "name"))) || names_proxy(text_of(at(container, "image"))) ||
		    names_proxy(text_of(json_array_get(at(container, "command"), 0))))
			return json_is_true(at(spec, "hostNetwork"));
	return false;
}

/* value: of the label or field; NULL: the node has none. Gt and Lt count as met. */
static bool meets(const json_t *value, const json_t *requirement)
{
	const char *operator = text_of(at(requirement, "operator"));
	const json_t *listed;
	bool among = false;
	size_t i;

	json_array_foreach(at(requirement, "values"), i, listed)
		among = among || json_equal(listed, value);
	if (strcmp(operator, "In") == 0)
		return among;
	if (strcmp(operator, "NotIn") == 0)
		return !among;
	return strcmp(operator, "DoesNotExist") == 0 ? !value : value != NULL;
}

static bool meets_term(const json_t *node, const json_t *term)
{
	const json_t *expressions = at(term, "matchExpressions"), *fields = at(term, "matchFields"), *one;
	size_t i;

	json_array_foreach(expressions, i, one)
		if (!meets(json_object_get(at(node, "metadata.labels"), text_of(at(one, "key"))), one))
			return false;
	json_array_foreach(fields, i, one)
		if (!meets(at(node, text_of(at(one, "key"))), one))
			return false;
	return json_array_size(expressions) || json_array_size(fields);
}

/* Taints are left out: kube-proxy tolerates all of them. */
static bool selects(const json_t *spec, const json_t *node)
{
	const json_t *terms = at(spec, "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms");
	json_t *selector = json_object_get(spec, "nodeSelector");
	const json_t *value;
	const char *key;
	size_t i;

	json_object_foreach(selector, key, value)
		if (!json_equal(value, json_object_get(at(node, "metadata.labels"), key)))
			return false;
	json_array_foreach(terms, i, value)
		if (meets_term(node, value))
			return true;
	return !json_array_size(terms);
}

static void claim(const char *kind, const json_t *item, struct kube_claims *ret)
{
	(void)snprintf(ret->claimant, sizeof(ret->claimant), "the %s %.253s", kind, text_of(at(item, "metadata.name")));
}

/* The fields that a DaemonSet can select. owned: json_decref() */
static json_t *node_json(const struct node *self, bool handed_back)
{
	json_t *labels = *self->labels ? json_loads(self->labels, 0, NULL) : json_object();

	if (handed_back)
		(void)json_object_set_new(labels, NODE_LABEL_BACK, json_string("yes"));
	return json_pack("{s:{s:s, s:o?}}", "metadata", "name", self->name, "labels", labels);
}

/* One for Windows says nothing about Linux nodes. Nor does one that an operator has switched off by a selector that no node
 * meets. A move leaves it without pods too, but its other conditions still count. */
static bool is_in_use(const json_t *daemonset, const json_t *spec)
{
	CLEANUP(free_p) char *text = json_dumps(spec, JSON_COMPACT);
	const bool has_no_pods =
		at(daemonset, "status.observedGeneration") && !json_integer_value(at(daemonset, "status.desiredNumberScheduled"));

	if (strcmp(text_of(json_object_get(at(spec, "nodeSelector"), "kubernetes.io/os")), "windows") == 0)
		return false;
	return !has_no_pods || (text && strstr(text, "\"" NODE_LABEL_BACK "\""));
}

void kube_claims_read(const struct node *self, json_t *const objects[CLAIM_KINDS], struct kube_claims *ret)
{
	json_t *node = self ? node_json(self, false) : NULL, *handed_back = self ? node_json(self, true) : NULL;
	const json_t *daemonsets = at(objects[CLAIM_DAEMONSETS], "items"), *pod = objects[CLAIM_POD], *item;
	size_t i;

	*ret = (struct kube_claims){
		.given = strcmp(text_of(json_object_get(at(node, "metadata.labels"), NODE_LABEL_SERVE)), "yes") == 0,
		.back = self && self->back,
		.unsure = !self || !json_is_array(daemonsets),
	};
	json_array_foreach(daemonsets, i, item) {
		const json_t *spec = at(item, "spec.template.spec");

		if (!self || !runs_proxy(spec))
			continue;
		if (selects(spec, node))
			claim("DaemonSet", item, ret);
		else if (selects(spec, handed_back))
			ret->left_out = true;
		else if (is_in_use(item, spec))
			ret->avoided = true;
	}
	if (json_object_get(at(pod, "metadata.annotations"), "kubernetes.io/config.mirror") && runs_proxy(at(pod, "spec")))
		claim("static pod", pod, ret);
	ret->left_out = ret->left_out && !*ret->claimant;
	json_decref(node);
	json_decref(handed_back);
}
