/* Finds kube-proxy among DaemonSets and static pods by what they run, and whether they select this node. */
#include "source/kube/claims.h"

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

		value = json_object_getn(value, path, n);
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

void kube_claims_read(const json_t *nodes, const json_t *daemonsets, const json_t *pods, struct kube_claims *ret)
{
	const json_t *node = json_array_get(at(nodes, "items"), 0), *labels = at(node, "metadata.labels"), *item;
	size_t i;

	*ret = (struct kube_claims){
		.given = strcmp(text_of(json_object_get(labels, NODE_LABEL_SERVE)), "yes") == 0,
		.back = json_object_get(labels, NODE_LABEL_BACK) != NULL,
		.unsure = !node || !json_is_array(at(daemonsets, "items")) || !json_is_array(at(pods, "items")),
	};
	json_array_foreach(at(daemonsets, "items"), i, item) {
		const json_t *spec = at(item, "spec.template.spec");

		if (!node || !runs_proxy(spec))
			continue;
		if (selects(spec, node))
			claim("DaemonSet", item, ret);
		else if (json_object_get(at(spec, "nodeSelector"), NODE_LABEL_BACK))
			ret->left_out = true;
	}
	json_array_foreach(at(pods, "items"), i, item)
		if (json_object_get(at(item, "metadata.annotations"), "kubernetes.io/config.mirror") &&
		    runs_proxy(at(item, "spec")))
			claim("static pod", item, ret);
}
