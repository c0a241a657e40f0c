/* Finds objects that a manifest file had, and that it now has with another kind, apiVersion or label. Nobody deletes
 * an object like that, so it is a mistake: the last good version stays in use. */
#pragma once
#include "decode/object/object.h"
#include "source/files/file.h"

struct json_t;

struct manifest_stray {
	struct change earlier;  /* only names the earlier object */
	char *object;           /* the same, as change_object() gives it */
	char *reason;           /* "kind is \"service\", must be Service" */
	const char *path;       /* of the wrong field */
	char *service;          /* it is one only if the file and the model lack this object; NULL: certainly one */
	uint64_t other;         /* hash of its kind and names as they are now, if sluice does not read this kind; otherwise 0 */
};

/* For an object that is skipped with this result and reason. Returns false if it is not one. ret: owned, manifest_stray_fini(). */
bool manifest_stray_skipped(const struct model *model, const struct manifest_file *file, const struct json_t *json, enum object_result result,
			    const char *reason, struct manifest_stray *ret);
/* The same for a readable slice: it had another Service before. */
bool manifest_stray_slice(const struct model *model, const struct manifest_file *file, const struct slice *slice, struct manifest_stray *ret);
void manifest_stray_fini(struct manifest_stray *stray);

/* Hash of the kind and names of an object that sluice does not read. */
uint64_t manifest_other(const struct json_t *json);
