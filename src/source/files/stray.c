/* Compares an object with what the file had under its name. */
#include "source/files/stray.h"

#include "base/hash.h"
#include "base/text.h"

#include <jansson.h>
#include <string.h>

#define SERVICE_LABEL "kubernetes.io/service-name"

static const char *const kinds[] = { [CHANGE_SERVICE] = "Service", [CHANGE_SLICE] = "EndpointSlice", [CHANGE_NODE] = "Node" };

static const char *text_of(const json_t *json, const char *key)
{
	const char *text = json_string_value(json_object_get(json, key));

	return text ? text : "";
}

uint64_t manifest_other(const json_t *json)
{
	const json_t *metadata = json_object_get(json, "metadata");
	const char *const words[] = { text_of(json, "kind"), text_of(metadata, "namespace"), text_of(metadata, "name") };
	uint64_t hash = HASH_START;

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		hash = hash_bytes(hash, words[i], strlen(words[i]) + 1);
	return hash;
}

static bool had_other(const struct manifest_file *file, uint64_t other)
{
	for (size_t i = 0; i < file->others.n; i++)
		if (file->others.v[i] == other)
			return true;
	return false;
}

static bool had(const struct model *model, const struct manifest_file *file, const json_t *metadata, enum change_kind kind,
		struct manifest_stray *ret)
{
	const char *ns = text_of(metadata, "namespace");

	*ret = (struct manifest_stray){ .earlier = { .kind = kind, .name = xstrdup(text_of(metadata, "name")) } };
	if (kind != CHANGE_NODE)
		ret->earlier.ns = xstrdup(*ns ? ns : "default");
	ret->object = change_object(&ret->earlier);
	if (model_has_readable(model, &file->list, ret->object, NULL))
		return true;
	manifest_stray_fini(ret);
	return false;
}

/* The kind is unknown. If a Service and its slice have the same name, the first letter tells which of them it was. */
static bool had_as_other_kind(const struct model *model, const struct manifest_file *file, const json_t *json, struct manifest_stray *ret)
{
	const json_t *metadata = json_object_get(json, "metadata");
	const char *kind = text_of(json, "kind");
	uint64_t other = manifest_other(json);

	if (had_other(file, other))
		return false; /* the file had both, and now one of them is gone */
	for (unsigned i = 0; i < 2 * ARRAY_SIZE(kinds); i++) {
		enum change_kind k = (enum change_kind)(i % ARRAY_SIZE(kinds));

		if ((i >= ARRAY_SIZE(kinds) || strncasecmp(kind, kinds[k], 1) == 0) && had(model, file, metadata, k, ret)) {
			ret->other = other;
			ret->path = "kind";
			ret->reason = xfmt("its kind is \"%.60s\" now, not %s", kind, kinds[k]);
			return true;
		}
	}
	return false;
}

bool manifest_stray_skipped(const struct model *model, const struct manifest_file *file, const json_t *json, enum object_result result,
			    const char *reason, struct manifest_stray *ret)
{
	const json_t *metadata = json_object_get(json, "metadata");
	const char *version = kube_object_version(text_of(json, "kind"));
	unsigned k = 0;

	while (k < ARRAY_SIZE(kinds) && strcmp(text_of(json, "kind"), kinds[k]) != 0)
		k++;
	if (!version || k == ARRAY_SIZE(kinds))
		return had_as_other_kind(model, file, json, ret);
	if (!had(model, file, metadata, (enum change_kind)k, ret))
		return false;
	ret->reason = xstrdup(reason);
	ret->path = "apiVersion";
	if (strcmp(text_of(json, "apiVersion"), version) != 0)
		return true;
	ret->path = k == CHANGE_SERVICE ? "spec" : "metadata.labels";
	if (result == OBJECT_NO_ADDRESS || (k == CHANGE_SLICE && !*text_of(json_object_get(metadata, "labels"), SERVICE_LABEL)))
		return true;
	manifest_stray_fini(ret); /* for example headless: that is said on purpose */
	return false;
}

bool manifest_stray_slice(const struct model *model, const struct manifest_file *file, const struct slice *slice, struct manifest_stray *ret)
{
	const struct change is = { .kind = CHANGE_SLICE, .slice = (struct slice *)slice };
	CLEANUP(free_p) char *object = change_object(&is);
	struct change was;

	if (!model_has_readable(model, &file->list, object, &was) || strcmp(was.slice->service, slice->service) == 0)
		return false;
	*ret = (struct manifest_stray){ .earlier = { .kind = CHANGE_SLICE, .ns = xstrdup(slice->ns), .name = xstrdup(slice->name) } };
	ret->object = TAKE(object);
	ret->path = "metadata.labels." SERVICE_LABEL;
	ret->service = xfmt("Service %s/%s", slice->ns, slice->service);
	ret->reason = xfmt("it belongs to Service %s now, which does not exist, and not to %s", slice->service, was.slice->service);
	return true;
}

void manifest_stray_fini(struct manifest_stray *stray)
{
	change_fini(&stray->earlier);
	free(stray->object);
	free(stray->reason);
	free(stray->service);
	*stray = (struct manifest_stray){ 0 };
}
